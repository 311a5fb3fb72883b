#include "palette.h"

static int choose_tone(const struct palette *p, int preferred, int column)
{
	int best = (preferred - 1) % PALETTE_TONES;
	if (p->used[best] <= column)
		return best + 1;
	for (int tone = 0; tone < PALETTE_TONES; tone++)
		best = p->used[tone] < p->used[best] ? tone : best;
	return best + 1;
}

void palette_add(struct palette *p, uint8_t value, int preferred, int column)
{
	if (preferred <= 0)
		return;
	if (!p->tone[value])
		p->tone[value] = (uint8_t)choose_tone(p, preferred, column);
	p->used[p->tone[value] - 1] = column + 2;
}

void palette_reserve(struct palette *p, int look)
{
	p->used[look - LOOK_TONE] = 2;
}

/* A value gives way only after all others have had their own choice, so that few change their colour. If the free
 * colours run out, the newest values get them. */
void palette_add_all(struct palette *p, const bool is_wanted[PALETTE_VALUES])
{
	for (int value = 1; value < PALETTE_VALUES; value++)
		if (is_wanted[value] && !p->used[(value - 1) % PALETTE_TONES])
			palette_add(p, (uint8_t)value, value, 0);
	for (int value = PALETTE_VALUES - 1; value > 0; value--)
		if (is_wanted[value])
			palette_add(p, (uint8_t)value, value, 0);
}

int palette_look(const struct palette *p, uint8_t value, int preferred)
{
	return look_tone(p->tone[value] ? p->tone[value] : preferred);
}
