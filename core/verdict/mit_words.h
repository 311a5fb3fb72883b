/* mit_words.h - the words of MIT 6.5840 for those of the raft lab. They change only what is shown, never the
 * trace. Until mit_words_enable, every function leaves its input as it is. */
#ifndef DLAB_MIT_WORDS_H
#define DLAB_MIT_WORDS_H

#include "base/base.h"

void mit_words_enable(void);

/* Adds one of dlab's own texts. With `numbers_peers`, the first mention of n1 becomes "n1 (peer 0)". */
void mit_words_add(struct buf *, const char *text, bool numbers_peers);
/* dlab's name for a word of a command line, such as "elect" for "3A"; otherwise the word itself. */
const char *mit_words_argument(const char *word);

#endif
