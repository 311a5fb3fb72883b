/* writes.h - a node that dies between two files.
 *
 * On sim nodes are killed between two steps, and then all that a step wrote is on the disk. A crash asks for no
 * permission: it may come when the first file is written and the second is not. So this keeps what the files of a node
 * held before its last step, and can give that back to all of them but the first. A node cannot tell the two apart when
 * nothing else of that step has left the machine either.
 *
 * The result must be a state that the folder really had during the step. If that is not certain, the step stays whole:
 * for example, when a journal existed as the first file was finished, or once the folder has had a subfolder, a link,
 * a file over 1 MB or a write through mmap. Such a write causes no event, so each step begins by comparing the files
 * with their copies. A hard link that comes and goes within one step is not noticed. */
#ifndef DLAB_WRITES_H
#define DLAB_WRITES_H

#include "base/base.h"

struct writes;

/* Files in a folder (not below). NULL when they cannot be watched. Owned: writes_free, to which NULL is harmless. */
struct writes *writes_watch(const char *folder);
void writes_free(struct writes *);
/* From now on, the watcher of this folder can also separate two saves of one file.
 *
 * A save writes a temporary file and renames it, so the second save destroys the result of the first. Once a step has
 * saved twice through one temporary name, each later step finds an empty placeholder under that name. The watcher holds
 * it open, and can thus read the first save afterwards. Appends and random temporary names are not separated. */
void writes_watch_saves(const char *folder);
/* A node can notice a placeholder, for example with O_EXCL. So a run that fails after one was created, and before any
 * two saves were separated, must be repeated without them. The first function begins a run. */
void writes_allow_placeholders(bool);
bool writes_has_placeholders(void);
bool writes_placeholders_are_suspect(void);
/* The node is about to start. Like writes_step, but without placeholders, since it may list its folder. */
void writes_start(struct writes *);
/* A step begins: what is there now was there before it. */
void writes_step(struct writes *);
/* The step finished one file while all others were as before, and then wrote others. Or it began with a save that can
 * be separated. */
bool writes_several(struct writes *);
/* Takes back all but the first. Nobody else may write meanwhile. "`counter`, and not `seen`" is appended. Returns
 * true if it separated two saves of one file. If a file cannot be taken back, it sets `failure`, and the run must
 * end. */
bool writes_tear(struct writes *, struct buf *what, struct err *failure);

#endif
