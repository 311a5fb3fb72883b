/* show.h - what a node says that it holds of a thing: a cell in a picture of the whole cluster, "the board", which has
 * a row for each node and a column for each thing.
 *
 *     {"type":"show","what":"log","at":3,"text":"apple","tone":1,"settled":true}
 *     {"type":"show","what":"log","cells":[{"at":3,"text":"apple","tone":1},{"at":4}]}
 *
 * what     the group of columns: "log", "transaction"
 * at       which column of it; 3 and "3" are the same one
 * text     what the cell says: a text, a number, or any other value, which is told in few words; missing, null or "":
 *          the cell is empty again
 * tone     chooses its colour: the term, the owner, the version; may be missing
 * settled  true: it is final
 *
 * With "cells", each of them is a cell, and beside it only "what" counts. Other keys are free. A cell stands until its
 * node says something else of it, or ends. Nothing judges it. */
#ifndef DLAB_SHOW_H
#define DLAB_SHOW_H

#include "base/base.h"

/* What is wrong with the body of a "show", which is known to be a valid object; static. NULL: nothing. */
const char *show_wrong(struct slice body);

#endif
