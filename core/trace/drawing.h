/* drawing.h - the pictures that nodes draw with `show`: graphs, stacked levels and time axes.
 *
 *     {"type":"show","what":"graph:lineage","at":"B0","text":{"label":"map 0","to":["C0"]},"tone":"n2"}
 *
 * A `what` of the form KIND:TITLE names a picture, which all nodes share. `at` names an item of it. The item belongs to
 * the node that showed it last, and is removed when that node restarts or shows it without `text`. `text` is the item's
 * label, or an object whose keys each kind of picture defines (stages/manual/pictures.md).
 *
 * A drawing is part of the board (board.h), and so depends only on the run's events. */
#ifndef DLAB_DRAWING_H
#define DLAB_DRAWING_H

#include "base/base.h"

enum {
	DRAWING_PICTURES = 4,  /* one more replaces the picture that has been unchanged for longest */
	DRAWING_ITEMS = 256,   /* of one picture; one more replaces the oldest */
	DRAWING_NAME = 48,     /* bytes of a title, a name or a label, with the NUL; longer ones are shortened */
	DRAWING_KEYS_MAX = 2048 /* bytes of an item's object; of a larger one, only the label is kept */
};

enum picture_kind { PICTURE_GRAPH, PICTURE_LEVELS, PICTURE_AXIS };

/* The key "mark": "focus" draws attention, "faint" is planned or outdated, and "gone" is deleted, lost or refused. */
enum item_mark : uint8_t { ITEM_PLAIN, ITEM_FOCUS, ITEM_FAINT, ITEM_GONE };

struct drawing_item {
	char at[DRAWING_NAME];
	char label[DRAWING_NAME]; /* `text`, or its key "label", or else `at` */
	char *keys;               /* owned; `text` if that is an object, or else "{}" */
	uint32_t hash;            /* of the whole `at` */
	uint32_t since_ms;        /* when it last changed */
	int16_t node;             /* its owner */
	uint8_t tone;             /* as on the board; 0: none */
	enum item_mark mark;
	bool settled;
};

struct drawing_picture {
	enum picture_kind kind;
	char title[DRAWING_NAME];
	struct drawing_item *item; /* owned; in the order in which they first appeared */
	int items;                 /* at least 1 */
	uint32_t dropped;          /* items that were replaced for lack of room */
	uint32_t changed_ms;
};

/* All zero: no picture. */
struct drawing {
	struct drawing_picture picture[DRAWING_PICTURES]; /* in the order in which they first appeared */
	int pictures;
	bool used; /* there is a picture, or there was one */
};

/* What the board knows about a `show`. */
struct drawing_source {
	uint32_t ms;
	int16_t node;
	uint8_t tone;
};

void drawing_done(struct drawing *);
/* A deep copy; owned. */
struct drawing drawing_clone(const struct drawing *);
/* What it has allocated. */
size_t drawing_bytes(const struct drawing *);
/* True if `what`, without its quotes, begins with a kind of picture. */
bool drawing_names_picture(struct slice what);
/* Adds, changes or removes an item. `cell` is valid JSON: an object with "at", "text" and "settled". */
void drawing_show(struct drawing *, struct slice what, struct slice cell, struct drawing_source);
void drawing_forget_node(struct drawing *, int node);

/* Copies a key of a JSON object, a string or a number, as text. False, and "", if there is none. */
bool drawing_text(struct slice object, const char *key, char out[DRAWING_NAME]);
/* The same for a value, such as an element of a list. */
bool drawing_value(struct slice value, char out[DRAWING_NAME]);
/* True if the key's value is `true`. */
bool drawing_flag(struct slice object, const char *key);
/* False if the key is missing or not a finite number. */
bool drawing_number(struct slice object, const char *key, double *out);
/* The key "mark" of a JSON object. */
enum item_mark drawing_mark(struct slice object);

#endif
