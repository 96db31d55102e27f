package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
)

// speedAfter names the speed of the part of a history that ends with so many transactions.
const speedAfter = "after %d"

// bench measures a program by its own bench command. The arguments override the defaults.
func bench(arguments ...string) measure {
	return func(ctx context.Context, s settings) (figures, error) {
		defaults := []string{"bench", fmt.Sprint("--accounts=", accounts), fmt.Sprint("--seconds=", int(s.length.Seconds()))}
		if !slices.Contains(arguments, "--execution") {
			defaults = append(defaults, fmt.Sprint("--warm-up=", int(warmUp.Seconds())))
		}
		out, err := output(command(ctx, s.program, append(defaults, arguments...)...))
		if err != nil {
			return nil, err
		}
		f, err := numbers(out)
		if err != nil {
			return nil, err
		}
		var history struct{ Way []figures }
		err = json.Unmarshal(out, &history)
		for _, step := range history.Way {
			f[fmt.Sprintf(speedAfter, int(step["transactions"]))] = step[speed]
		}
		return f, err
	}
}

// market measures matching on the ledger and a large trading day.
func market(ctx context.Context, s settings) (figures, error) {
	f, err := bench("--market", "--accounts=1000", "--warm-up=1")(ctx, s)
	if err != nil {
		return nil, err
	}
	f["orders_ratio"] = f["orders_per_s"] / f["transfers_per_s"]
	f["longest_of_day_ms"] = max(f["longest_block_ms"], f["slot_end_ms"])
	return f, nil
}

// numbers returns the numeric members of a JSON object.
func numbers(object []byte) (figures, error) {
	var members map[string]any
	if err := json.Unmarshal(object, &members); err != nil {
		return nil, err
	}
	f := figures{}
	for name, value := range members {
		if n, ok := value.(float64); ok {
			f[name] = n
		}
	}
	return f, nil
}
