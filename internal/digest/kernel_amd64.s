//go:build !purego

#include "textflag.h"

// SHA-256 (FIPS 180-4, section 6.2.2) of eight messages at once. A vector holds the same 32-bit word of all eight.
// Both kernels have one body, and differ in the four logical functions at the end of this file.
//
// Y0 to Y7 are the working variables, and Y8 to Y15 scratch. The frame holds the 64 words of the message schedule at R8,
// and the hash value at R9.

// byteSwap reverses the bytes of each word.
DATA byteSwap<>+0(SB)/8, $0x0405060700010203
DATA byteSwap<>+8(SB)/8, $0x0c0d0e0f08090a0b
GLOBL byteSwap<>(SB), RODATA|NOPTR, $16

// EACH applies a macro to the numbers and registers of the eight vectors.
#define EACH(M) M(0, Y0); M(1, Y1); M(2, Y2); M(3, Y3); M(4, Y4); M(5, Y5); M(6, Y6); M(7, Y7)

#define SWAP(i, y)        VPSHUFB Y8, y, y
#define LOAD_START(i, y)  VPBROADCASTD (4*i)(AX), y
#define LOAD_LANE(i, y)   VMOVDQU (128*i)(SI), y
#define STORE_AT_DI(i, y) VMOVDQU y, (32*i)(DI)
#define LOAD_HASH(i, y)   VMOVDQU (32*i)(R9), y
#define ADD_HASH(i, y)    VPADDD (32*i)(R9), y, y
#define STORE_HASH(i, y)  VMOVDQU y, (32*i)(R9)

#define SWAP_ALL \
	VBROADCASTI128 byteSwap<>(SB), Y8; \
	EACH(SWAP)

// QUARTER transposes each half of four vectors into four others.
#define QUARTER(a, b, c, d, w, x, y, z) \
	VPUNPCKLDQ  b, a, w; \
	VPUNPCKHDQ  b, a, b; \
	VPUNPCKLDQ  d, c, a; \
	VPUNPCKHDQ  d, c, d; \
	VPUNPCKHQDQ a, w, x; \
	VPUNPCKLQDQ a, w, w; \
	VPUNPCKLQDQ d, b, y; \
	VPUNPCKHQDQ d, b, z

#define HALVES(a, b, low, high) \
	VPERM2I128 $0x20, b, a, low; \
	VPERM2I128 $0x31, b, a, high

// TRANSPOSE exchanges words and lanes of Y0 to Y7, and converts between big and little endian.
#define TRANSPOSE \
	QUARTER(Y0, Y1, Y2, Y3, Y8, Y9, Y10, Y11); \
	QUARTER(Y4, Y5, Y6, Y7, Y12, Y13, Y14, Y15); \
	HALVES(Y8, Y12, Y0, Y4); \
	HALVES(Y9, Y13, Y1, Y5); \
	HALVES(Y10, Y14, Y2, Y6); \
	HALVES(Y11, Y15, Y3, Y7); \
	SWAP_ALL

// HALF_BLOCK moves the next eight words of every lane into the schedule.
#define HALF_BLOCK \
	EACH(LOAD_LANE); \
	TRANSPOSE; \
	EACH(STORE_AT_DI); \
	ADDQ $32, SI; \
	ADDQ $256, DI

// EXTEND computes word i from DI on. y holds the word two before it, and then the new one.
#define EXTEND(i, y) \
	SMALL_SIGMA(y, 17, 19, 10); \
	VPADDD  (32*(i-16))(DI), Y8, y; \
	VPADDD  (32*(i-7))(DI), y, y; \
	VMOVDQU (32*(i-15))(DI), Y2; \
	SMALL_SIGMA(Y2, 7, 18, 3); \
	VPADDD  Y8, y, y; \
	VMOVDQU y, (32*i)(DI)

// ROUND uses word i from DI on, and constant i from BX on. It leaves the new e in d, and the new a in h.
#define ROUND(i, a, b, c, d, e, f, g, h) \
	VPBROADCASTD (4*i)(BX), Y8; \
	VPADDD       (32*i)(DI), Y8, Y8; \
	VPADDD       Y8, h, h; \
	CHOICE(e, f, g); \
	VPADDD       Y8, h, h; \
	BIG_SIGMA(e, 6, 11, 25); \
	VPADDD       Y8, h, h; \
	VPADDD       h, d, d; \
	MAJORITY(a, b, c); \
	VPADDD       Y8, h, h; \
	BIG_SIGMA(a, 2, 13, 22); \
	VPADDD       Y8, h, h

#define BODY \
	MOVQ start+8(FP), AX; \
	MOVQ messages+16(FP), SI; \
	MOVQ blocks+24(FP), CX; \
	LEAQ 31(SP), R8; \
	ANDQ $~31, R8; \
	LEAQ 2048(R8), R9; \
	EACH(LOAD_START); \
	SWAP_ALL; \
block: \
	EACH(STORE_HASH); \
	MOVQ R8, DI; \
	HALF_BLOCK; \
	HALF_BLOCK; \
schedule: \
	EXTEND(0, Y6); \
	EXTEND(1, Y7); \
	ADDQ $64, DI; \
	CMPQ DI, R9; \
	JNE  schedule; \
	EACH(LOAD_HASH); \
	MOVQ R8, DI; \
	LEAQ ·roundConstants(SB), BX; \
rounds: \
	ROUND(0, Y0, Y1, Y2, Y3, Y4, Y5, Y6, Y7); \
	ROUND(1, Y7, Y0, Y1, Y2, Y3, Y4, Y5, Y6); \
	ROUND(2, Y6, Y7, Y0, Y1, Y2, Y3, Y4, Y5); \
	ROUND(3, Y5, Y6, Y7, Y0, Y1, Y2, Y3, Y4); \
	ROUND(4, Y4, Y5, Y6, Y7, Y0, Y1, Y2, Y3); \
	ROUND(5, Y3, Y4, Y5, Y6, Y7, Y0, Y1, Y2); \
	ROUND(6, Y2, Y3, Y4, Y5, Y6, Y7, Y0, Y1); \
	ROUND(7, Y1, Y2, Y3, Y4, Y5, Y6, Y7, Y0); \
	ADDQ $32, BX; \
	ADDQ $256, DI; \
	CMPQ DI, R9; \
	JNE  rounds; \
	EACH(ADD_HASH); \
	DECQ CX; \
	JNZ  block; \
	TRANSPOSE; \
	MOVQ sums+0(FP), DI; \
	EACH(STORE_AT_DI); \
	VZEROUPPER

// The logical functions leave their result in Y8. AVX-512 has rotations, and any function of three inputs.

#define BIG_SIGMA(x, r, s, t) \
	VPRORD     $r, x, Y8; \
	VPRORD     $s, x, Y9; \
	VPRORD     $t, x, Y10; \
	VPTERNLOGD $0x96, Y10, Y9, Y8

#define SMALL_SIGMA(x, r, s, shift) \
	VPRORD     $r, x, Y8; \
	VPRORD     $s, x, Y9; \
	VPSRLD     $shift, x, Y10; \
	VPTERNLOGD $0x96, Y10, Y9, Y8

#define CHOICE(x, y, z) \
	VMOVDQA    x, Y8; \
	VPTERNLOGD $0xca, z, y, Y8

#define MAJORITY(x, y, z) \
	VMOVDQA    x, Y8; \
	VPTERNLOGD $0xe8, z, y, Y8

TEXT ·sumAVX512(SB), 0, $2336-32
	BODY
	RET

#undef BIG_SIGMA
#undef SMALL_SIGMA
#undef CHOICE
#undef MAJORITY

// XOR_ROTATED adds a rotation of x to Y8, as two shifts.
#define XOR_ROTATED(x, r) \
	VPSRLD $r, x, Y9; \
	VPSLLD $(32-r), x, Y10; \
	VPXOR  Y9, Y10, Y9; \
	VPXOR  Y9, Y8, Y8

#define SMALL_SIGMA(x, r, s, shift) \
	VPSRLD $shift, x, Y8; \
	XOR_ROTATED(x, r); \
	XOR_ROTATED(x, s)

#define BIG_SIGMA(x, r, s, t) \
	SMALL_SIGMA(x, r, s, t); \
	VPSLLD $(32-t), x, Y9; \
	VPXOR  Y9, Y8, Y8

#define CHOICE(x, y, z) \
	VPXOR y, z, Y8; \
	VPAND x, Y8, Y8; \
	VPXOR z, Y8, Y8

#define MAJORITY(x, y, z) \
	VPXOR y, z, Y8; \
	VPAND x, Y8, Y8; \
	VPAND y, z, Y9; \
	VPXOR Y9, Y8, Y8

TEXT ·sumAVX2(SB), 0, $2336-32
	BODY
	RET
