#include "textflag.h"

// MULTIPLY adds the products of the blocks at AX of the row and of another one to the sums in Y0. VPMADDUBSW needs one unsigned factor, so
// the signs of the row move to the other factor. Without -128, the sum of two products fits into 16 bits.
#define MULTIPLY(offset) \
	VMOVDQU    offset(SI)(AX*1), Y1  \
	VMOVDQU    offset(R10)(AX*1), Y2 \
	VPSIGNB    Y1, Y2, Y2            \
	VPABSB     Y1, Y1                \
	VPMADDUBSW Y2, Y1, Y1            \
	VPMADDWD   Y7, Y1, Y1            \
	VPADDD     Y1, Y0, Y0

// func productsAVX2(products []int32, row, rows []int8, elements []uint32)
TEXT ·productsAVX2(SB), NOSPLIT, $0-96
	MOVQ     products_base+0(FP), DI
	MOVQ     row_base+24(FP), SI
	MOVQ     row_len+32(FP), DX
	MOVQ     rows_base+48(FP), R8
	MOVQ     elements_base+72(FP), R9
	MOVQ     elements_len+80(FP), CX
	TESTQ    CX, CX
	JZ       done
	LEAQ     -4(R9)(CX*4), R12       // The last element.
	MOVQ     DX, BX
	ANDQ     $-64, BX                // The values in pairs of blocks.
	VPCMPEQW Y7, Y7, Y7
	VPSRLW   $15, Y7, Y7             // Ones.

element:
	// R10 is the row of this element. R11 is that of a later one, which is fetched meanwhile.
	MOVL    (R9), R10
	IMULQ   DX, R10
	ADDQ    R8, R10
	LEAQ    12(R9), R11
	CMPQ    R11, R12
	CMOVQHI R12, R11
	MOVL    (R11), R11
	IMULQ   DX, R11
	ADDQ    R8, R11
	VPXOR   Y0, Y0, Y0
	XORQ    AX, AX
	TESTQ   BX, BX
	JZ      single

pair:
	PREFETCHT0 (R11)(AX*1)
	MULTIPLY(0)
	MULTIPLY(32)
	ADDQ       $64, AX
	CMPQ       AX, BX
	JB         pair

single:
	CMPQ AX, DX
	JAE  sum
	MULTIPLY(0)

sum:
	VEXTRACTI128 $1, Y0, X1
	VPADDD       X1, X0, X0
	VPSHUFD      $0x4e, X0, X1
	VPADDD       X1, X0, X0
	VPSHUFD      $0xb1, X0, X1
	VPADDD       X1, X0, X0
	VMOVD        X0, (DI)
	ADDQ         $4, DI
	ADDQ         $4, R9
	CMPQ         R9, R12
	JBE          element
	VZEROUPPER

done:
	RET

// func prefetchRows(rows unsafe.Pointer, bytes int, elements []uint32)
TEXT ·prefetchRows(SB), NOSPLIT, $0-40
	MOVQ  rows+0(FP), SI
	MOVQ  bytes+8(FP), DX
	MOVQ  elements_base+16(FP), DI
	MOVQ  elements_len+24(FP), CX
	TESTQ CX, CX
	JZ    done

element:
	MOVL       (DI), AX
	IMULQ      DX, AX
	PREFETCHT0 (SI)(AX*1)
	PREFETCHT0 64(SI)(AX*1)
	ADDQ       $4, DI
	DECQ       CX
	JNZ        element

done:
	RET
