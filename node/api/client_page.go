package api

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/readwork"
)

// listResponse has a page, and its items in the first repeated field.
type listResponse interface{ GetPage() Page }

// fillPage continues a page that a node ended early, until it has the items asked for or the list ends. A caller thus
// never mistakes a short page for a short list. The page keeps the height of its first part; later ones may be newer.
func fillPage(ctx context.Context, in ListRequest, out listResponse, ask func(context.Context, ListRequest, any) error) error {
	page := out.GetPage()
	if !readwork.EndedEarly(page.Cursor) || readwork.WantsShortPages(ctx) {
		return nil
	}
	ctx, cancel := patient(ctx, slowTry)
	defer cancel()
	lists, limit := repeatedFields(out), int(cmp.Or(in.GetLimit(), maxItems))
	request := reflect.New(reflect.TypeOf(in).Elem()).Elem()
	request.Set(reflect.ValueOf(in).Elem())
	for last := page; readwork.EndedEarly(page.Cursor) && lists[0].Len() < limit; {
		request.FieldByName("Cursor").SetString(page.Cursor)
		request.FieldByName("Limit").SetUint(uint64(limit - lists[0].Len()))
		request.FieldByName("MinHeight").SetUint(max(in.GetMinHeight(), last.Height))
		part := reflect.New(reflect.TypeOf(out).Elem()).Interface().(listResponse)
		if err := ask(ctx, request.Addr().Interface().(ListRequest), part); err != nil {
			return err
		}
		if last = part.GetPage(); last.Cursor == page.Cursor {
			return status.Error(codes.DataLoss, "the node sent the same page twice: ask another node")
		}
		for i, items := range repeatedFields(part) {
			lists[i].Set(reflect.AppendSlice(lists[i], items))
		}
		page.Cursor, page.Complete = last.Cursor, last.Complete
		for _, field := range last.Hidden {
			if !slices.Contains(page.Hidden, field) {
				page.Hidden = append(page.Hidden, field)
			}
		}
	}
	if page.Complete && in.GetCursor() == "" {
		page.Counted = &Page_Total{Total: uint64(lists[0].Len())}
	}
	reflect.ValueOf(out).Elem().FieldByName("Page").Set(reflect.ValueOf(page))
	return nil
}

func repeatedFields(message any) (all []reflect.Value) {
	for _, field := range reflect.ValueOf(message).Elem().Fields() {
		if field.Kind() == reflect.Slice {
			all = append(all, field)
		}
	}
	return all
}
