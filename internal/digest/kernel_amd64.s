//go:build !purego

#include "textflag.h"

// SHA-256 with the processor's SHA extensions. One message leaves their unit idle half of the time, so two lanes run
// interleaved.
//
// The first lane has its working variables in X1 (a, b, e, f) and X2 (c, d, g, h), and the last 16 words of its message
// schedule in X3 to X6. The second uses X7 to X12. X0 and X13 are scratch. The frame holds both hash values.

// The first mask reverses the bytes of each word, and the second those of a whole vector.
DATA masks<>+0(SB)/8, $0x0405060700010203
DATA masks<>+8(SB)/8, $0x0c0d0e0f08090a0b
DATA masks<>+16(SB)/8, $0x08090a0b0c0d0e0f
DATA masks<>+24(SB)/8, $0x0001020304050607
GLOBL masks<>(SB), RODATA|NOPTR, $32

#define LOAD_START(abef, cdgh) \
	VMOVDQU     (AX), X13; \
	VPUNPCKLQDQ 16(AX), X13, abef; \
	VPUNPCKHQDQ 16(AX), X13, cdgh; \
	VPSHUFB     masks<>+16(SB), abef, abef; \
	VPSHUFB     masks<>+16(SB), cdgh, cdgh

#define STORE_SUM(lane, abef, cdgh) \
	VPSHUFB     masks<>+16(SB), abef, abef; \
	VPSHUFB     masks<>+16(SB), cdgh, cdgh; \
	VPUNPCKLQDQ cdgh, abef, X13; \
	VMOVDQU     X13, (32*lane)(DI); \
	VPUNPCKHQDQ cdgh, abef, X13; \
	VMOVDQU     X13, (32*lane+16)(DI)

// HASHES applies a macro to the numbers and registers of the working variables.
#define HASHES(M) M(0, X1); M(1, X2); M(2, X7); M(3, X8)

#define STORE_HASH(i, x) VMOVDQU x, (16*i)(SP)
#define ADD_HASH(i, x)   VPADDD (16*i)(SP), x, x

#define LOAD_WORDS(offset, x) \
	VMOVDQU offset(DX), x; \
	VPSHUFB masks<>(SB), x, x

// ROUNDS does four rounds, with the words in w and the constants from 4*i on at BX.
#define ROUNDS(i, abef, cdgh, w) \
	VPADDD      (16*i)(BX), w, X0; \
	SHA256RNDS2 X0, abef, cdgh; \
	VPSHUFD     $0x0e, X0, X0; \
	SHA256RNDS2 X0, cdgh, abef

// EXTEND replaces the oldest four words of the schedule, in w, by the next four.
#define EXTEND(w, x, y, z) \
	SHA256MSG1 x, w; \
	VPALIGNR   $4, y, z, X13; \
	VPADDD     X13, w, w; \
	SHA256MSG2 z, w

#define BOTH(i, first, second) \
	ROUNDS(i, X1, X2, first); \
	ROUNDS(i, X7, X8, second)

TEXT ·sumSHA(SB), NOSPLIT, $64-32
	MOVQ sums+0(FP), DI
	MOVQ start+8(FP), AX
	MOVQ messages+16(FP), SI
	LEAQ 256(DI), R8

pair:
	LOAD_START(X1, X2)
	LOAD_START(X7, X8)
	MOVQ SI, DX
	MOVQ blocks+24(FP), CX

block:
	HASHES(STORE_HASH)
	LOAD_WORDS(0, X3)
	LOAD_WORDS(16, X4)
	LOAD_WORDS(32, X5)
	LOAD_WORDS(48, X6)
	LOAD_WORDS(128, X9)
	LOAD_WORDS(144, X10)
	LOAD_WORDS(160, X11)
	LOAD_WORDS(176, X12)
	LEAQ ·roundConstants(SB), BX
	LEAQ 192(BX), R9

rounds:
	BOTH(0, X3, X9)
	EXTEND(X3, X4, X5, X6)
	EXTEND(X9, X10, X11, X12)
	BOTH(1, X4, X10)
	EXTEND(X4, X5, X6, X3)
	EXTEND(X10, X11, X12, X9)
	BOTH(2, X5, X11)
	EXTEND(X5, X6, X3, X4)
	EXTEND(X11, X12, X9, X10)
	BOTH(3, X6, X12)
	EXTEND(X6, X3, X4, X5)
	EXTEND(X12, X9, X10, X11)
	ADDQ $64, BX
	CMPQ BX, R9
	JNE  rounds

	BOTH(0, X3, X9)
	BOTH(1, X4, X10)
	BOTH(2, X5, X11)
	BOTH(3, X6, X12)
	HASHES(ADD_HASH)
	ADDQ $64, DX
	DECQ CX
	JNZ  block

	STORE_SUM(0, X1, X2)
	STORE_SUM(1, X7, X8)
	ADDQ $256, SI
	ADDQ $64, DI
	CMPQ DI, R8
	JNE  pair
	RET
