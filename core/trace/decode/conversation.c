
#include <stdlib.h>

#include "base/shorten.h"
#include "credentials.h"
#include "framing.h"

enum { LENGTH_PREFIX_MAX = 8, OPENING_MAX = 1024 };

static const struct framing *const framings[] = {
	&framing_http2, &framing_http1, &framing_gob, &framing_json, &framing_length_json, &framing_postgres, &framing_nats,
};

/* Appends to a string of at most `size` bytes. */
static void append_label(char *to, size_t size, struct slice label)
{
	struct buf text = BUF_EMPTY;
	buf_str(&text, to);
	buf_str(&text, *to ? "; " : "");
	credentials_print_label(&text, label);
	shorten_copy(to, size, slice_of(buf_cstr(&text)));
	buf_done(&text);
}

void decoded_add(struct decoded *d, const char *name, const char *title, struct slice fields)
{
	struct buf text = BUF_EMPTY;
	if (!d->messages++) {
		d->name[0] = d->text[0] = '\0';
		append_label(d->name, sizeof d->name, slice_of(name));
	}
	buf_str(&text, title);
	buf_str(&text, *title && fields.n ? " " : "");
	buf_slice(&text, fields);
	append_label(d->text, sizeof d->text, slice_of(buf_cstr(&text)));
	buf_done(&text);
}

void decoded_set_context(struct decoded *d, const char *text)
{
	if (d->messages)
		return;
	d->text[0] = '\0';
	append_label(d->text, sizeof d->text, slice_of(text));
}

void decoded_add_part(struct decoded *d, struct slice label)
{
	decoded_add(d, "part", "part:", label);
}

void decoded_set_part(struct decoded *d, const char *label)
{
	char *text = xasprintf("part: %s", label);
	decoded_set_context(d, text);
	free(text);
}

void assembly_add(struct assembly *a, struct unit u)
{
	size_t room = a->start.n == a->size ? ASSEMBLY_KEPT_MAX - a->start.n : 0;
	buf_add(&a->start, u.start.s, u.start.n < room ? u.start.n : room);
	a->size += u.size;
}

struct unit assembly_unit(const struct assembly *a)
{
	return (struct unit){ a->start.n ? buf_as_slice(&a->start) : SLICE(""), a->size };
}

void assembly_clear(struct assembly *a)
{
	buf_done(&a->start);
	*a = (struct assembly){ 0 };
}

static void side_reset(struct conversation_side *s, bool is_synchronized)
{
	buf_done(&s->held);
	*s = (struct conversation_side){ .is_synchronized = is_synchronized, .is_past_opening = true };
}

void conversation_done(struct conversation *c)
{
	if (c->framing && c->framing->done)
		c->framing->done(c->state);
	free(c->state);
	side_reset(&c->side[0], false);
	side_reset(&c->side[1], false);
	*c = (struct conversation){ 0 };
}

static void lose_position(struct conversation *c, struct reading *r)
{
	side_reset(&c->side[r->side], false);
	if (c->framing && c->framing->lose)
		c->framing->lose(r);
}

static bool synchronize(struct conversation *c, struct reading *r, struct slice bytes)
{
	for (size_t i = 0; !c->framing && i < ARRAY_LEN(framings); i++)
		if (framings[i]->recognizes(r, bytes)) {
			c->framing = framings[i];
			r->state = c->state = xcalloc(1, c->framing->state_size);
		}
	c->expects_length_prefix |= c->framing == &framing_length_json;
	c->side[r->side].is_synchronized = c->framing && c->framing->recognizes(r, bytes);
	return c->side[r->side].is_synchronized;
}

static void switch_protocol(struct conversation *c, const struct framing *successor)
{
	conversation_done(c);
	if (!successor)
		return;
	c->framing = successor;
	c->state = xcalloc(1, successor->state_size);
	side_reset(&c->side[0], true);
	side_reset(&c->side[1], true);
}

static void take_unit(struct conversation *c, struct reading *r, struct unit unit)
{
	c->framing->take(r, unit);
	side_reset(&c->side[r->side], true);
	if (r->ends_mid_unit)
		lose_position(c, r);
	if (r->ends_protocol)
		switch_protocol(c, r->successor);
	*r = (struct reading){ .state = c->state, .side = r->side, .out = r->out };
}

/* Moves bytes, and then missing bytes, into the unit whose size is known. */
static void fill_unit(struct conversation *c, struct reading *r, struct slice *bytes, size_t *missing)
{
	struct conversation_side *s = &c->side[r->side];
	size_t known = bytes->n < s->lacking ? bytes->n : s->lacking;
	size_t unknown = *missing < s->lacking - known ? *missing : s->lacking - known;
	size_t room = s->has_hole ? 0 : s->kept_max - s->held.n;
	buf_add(&s->held, bytes->s, known < room ? known : room);
	s->has_hole |= unknown > 0;
	s->lacking -= known + unknown;
	*bytes = payload_skip(*bytes, known);
	*missing -= unknown;
	if (s->lacking == 0)
		take_unit(c, r, (struct unit){ buf_as_slice(&s->held), s->size });
}

/* Returns false if the bytes do not fit the framing. */
static bool read_units(struct conversation *c, struct reading *r, struct slice bytes, size_t missing)
{
	struct conversation_side *s = &c->side[r->side];
	while (bytes.n || missing) {
		if (!s->is_synchronized && !synchronize(c, r, bytes))
			return false;
		if (!s->lacking) {
			r->missing = missing;
			r->is_truncated = missing || bytes.n >= UNIT_KEPT_MAX;
			r->kept_max = UNIT_KEPT_MAX;
			int64_t size = bytes.n ? c->framing->measure(r, bytes) : UNIT_INVALID;
			if (size == UNIT_INCOMPLETE && !r->is_truncated) {
				buf_slice(&s->held, bytes);
				return true;
			}
			if (size <= 0)
				return false;
			s->size = s->lacking = (size_t)size;
			s->kept_max = r->kept_max;
		}
		fill_unit(c, r, &bytes, &missing);
	}
	return true;
}

/* Programs often write a length by itself, and it can be recognized only together with what follows. */
static bool is_possible_length(struct slice bytes)
{
	return bytes.n && bytes.n <= LENGTH_PREFIX_MAX && !payload_is_text(bytes);
}

/* A stream's first unit may come in pieces that cannot be recognized singly, so they are kept for the next attempt. */
static void hold_unrecognized(struct conversation *c, struct reading *r, struct slice all, struct slice bytes,
	size_t missing)
{
	struct conversation_side *s = &c->side[r->side];
	bool is_length = !missing && is_possible_length(bytes);
	r->out->is_framed = is_length && c->expects_length_prefix;
	if (!missing && !s->is_past_opening && all.n <= OPENING_MAX) {
		buf_slice(&s->held, all);
		return;
	}
	lose_position(c, r);
	if (is_length)
		buf_slice(&s->held, bytes);
}

/* `all` is what was held, followed by the new bytes. If only those are recognized, they replace it. */
static bool find_unit(struct conversation *c, struct reading *r, struct slice *all, struct slice bytes)
{
	if (c->side[r->side].is_synchronized || synchronize(c, r, *all))
		return true;
	if (all->n == bytes.n || !synchronize(c, r, bytes))
		return false;
	if (!c->side[r->side].is_past_opening)
		lose_position(c, r);
	*all = bytes;
	return true;
}

/* Returns false if the side is between two messages. */
static bool print_unfinished(struct buf *b, const struct conversation *c, const struct reading *r)
{
	const struct conversation_side *s = &c->side[r->side];
	if (s->is_synchronized && c->framing->print_unfinished)
		c->framing->print_unfinished(b, r, s->held.n ? buf_as_slice(&s->held) : SLICE(""));
	return b->n;
}

static void end_packet(struct conversation *c, struct reading *r)
{
	struct buf label = BUF_EMPTY;
	if (c->framing && c->framing->end_packet)
		c->framing->end_packet(r);
	if (!r->out->messages && print_unfinished(&label, c, r))
		decoded_set_part(r->out, buf_cstr(&label));
	buf_done(&label);
}

void conversation_read(struct conversation *c, int side, struct slice bytes, size_t missing, struct decoded *out)
{
	struct conversation_side *s = &c->side[side];
	struct reading r = { .state = c->state, .side = side, .out = out };
	struct buf joined = BUF_EMPTY;
	struct slice all = bytes;
	if (s->held.n && !s->lacking) {
		joined = s->held;
		s->held = BUF_EMPTY;
		buf_slice(&joined, bytes);
		all = buf_as_slice(&joined);
	}
	bool has_unit = find_unit(c, &r, &all, bytes);
	out->is_framed = has_unit && read_units(c, &r, all, missing);
	s->is_past_opening |= has_unit && !out->is_framed;
	if (out->is_framed)
		end_packet(c, &r);
	else
		hold_unrecognized(c, &r, all, bytes, missing);
	buf_done(&joined);
}

static void break_off(struct conversation *c, int side, struct decoded *out)
{
	const struct reading r = { .state = c->state, .side = side, .out = out };
	struct conversation_side *s = &c->side[side];
	struct buf label = BUF_EMPTY;
	if (!s->is_closed && (print_unfinished(&label, c, &r) || (s->is_synchronized && s->held.n))) {
		decoded_add(out, "incomplete", label.n ? "incomplete:" : "incomplete message", buf_as_slice(&label));
		out->breaks_off = true;
	}
	s->is_closed = true;
	buf_done(&label);
}

void conversation_close(struct conversation *c, int side, struct decoded *out)
{
	if (c->framing && c->framing->close)
		c->framing->close(&(struct reading){ .state = c->state, .side = side, .out = out });
	break_off(c, side, out);
}

void conversation_reset(struct conversation *c, int side, struct decoded *out)
{
	break_off(c, side, out);
	break_off(c, !side, out);
}
