/* vtime_meter.c - what a program in Go computes takes time.
 *
 * Where work is free, a client that asks "for five seconds" never ends. The processor's counters are denied in clouds,
 * and differ between machines; so the program counts for itself (a software instruction counter: Mellor-Crummey and
 * LeBlanc 1989). Since Go 1.17 most of its functions begin alike, with a look at the end of their stack:
 *
 *   cmp 16(%r14), %rsp; jbe more_stack
 *
 * In the program's memory that becomes a jump to a trampoline, which counts, and then does the same; r12 is free there
 * (Go's internal ABI). Short functions and those with large frames begin otherwise: they are in the others' price.
 *
 * Only whole slices of work are paid for, and what is left of one is forgotten when all wait. So a few functions more,
 * as for another variable in the environment, mostly change nothing. */
#include "vtime_in.h"

#ifdef VTIME_HERE

enum { FUNCTION_NS = 20 /* measured, over whole tests of Raft */, SLICE_NS = 1000000 };
enum { FUNCTION_ALIGN = 32, PROLOGUE_BYTES = 10, JUMP = 0xe9, NEAR_BYTES = 4, PAGE_BYTES = 4096 };
enum { TRAMPOLINE_BYTES = 32, COUNTER_OPERAND = 2, MORE_STACK_OPERAND = 23, BACK_OPERAND = 28 };

static const unsigned char prologue[] = { 0x49, 0x3b, 0x66, 0x10, 0x0f, 0x86 };

static const unsigned char trampoline[TRAMPOLINE_BYTES] = {
	0x49, 0xbc, 0, 0, 0, 0, 0, 0, 0, 0,             /* mov $counter, %r12 */
	0x49, 0xff, 0x0c, 0x24,                         /* decq (%r12) */
	0x79, 0x01, 0xcc,                               /* jns 1f; int3 */
	0x49, 0x3b, 0x66, 0x10, 0x0f, 0x86, 0, 0, 0, 0, /* 1: the prologue */
	JUMP, 0, 0, 0, 0,                               /* back */
};

/* From `i` on; code->n: there is none. */
static size_t next_function(const struct code *code, size_t i)
{
	for (; i + PROLOGUE_BYTES <= code->n; i += FUNCTION_ALIGN)
		if (memcmp(code->bytes + i, prologue, sizeof prologue) == 0)
			return i;
	return code->n;
}

/* The operand of a near jump. */
static void aim(struct code *code, size_t operand, uint64_t to)
{
	uint32_t distance = (uint32_t)(to - (code->at + operand + NEAR_BYTES));
	memcpy(code->bytes + operand, &distance, NEAR_BYTES);
}

static void divert(struct code *text, size_t function, struct code *trampolines, size_t its)
{
	uint64_t body = text->at + function + PROLOGUE_BYTES, counter = PAGE_AT + offsetof(struct vtime_page, functions);
	int32_t more_stack;
	memcpy(&more_stack, text->bytes + function + sizeof prologue, NEAR_BYTES);

	memcpy(trampolines->bytes + its, trampoline, TRAMPOLINE_BYTES);
	memcpy(trampolines->bytes + its + COUNTER_OPERAND, &counter, sizeof counter);
	aim(trampolines, its + MORE_STACK_OPERAND, body + (uint64_t)more_stack);
	aim(trampolines, its + BACK_OPERAND, body);

	text->bytes[function] = JUMP;
	aim(text, function + 1, trampolines->at + its);
}

struct code meter_build(struct code *text, uint64_t below)
{
	struct code trampolines = { 0 };
	for (size_t i = 0; (i = next_function(text, i)) < text->n; i += FUNCTION_ALIGN)
		trampolines.n += TRAMPOLINE_BYTES;
	if (trampolines.n == 0)
		return trampolines;

	trampolines.at = (below / PAGE_BYTES - trampolines.n / PAGE_BYTES - 1) * PAGE_BYTES;
	trampolines.bytes = xmalloc(trampolines.n);
	for (size_t i = 0, its = 0; (i = next_function(text, i)) < text->n; its += TRAMPOLINE_BYTES)
		divert(text, i, &trampolines, its);
	return trampolines;
}

void meter_fill(struct vtime *v)
{
	v->functions = v->slowness ? SLICE_NS / FUNCTION_NS / v->slowness : 0;
}

bool meter_charges(struct vtime *v, const struct thread *t)
{
	const struct image *image = t->of->image;
	if (v->functions >= 0 || regs_place(t) - image->trampolines_at >= image->trampolines_n)
		return false;
	v->now += SLICE_NS;
	meter_fill(v);
	return true;
}

#endif
