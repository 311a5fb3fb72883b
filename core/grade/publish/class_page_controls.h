/* class_page_controls.h - the style and script with which the class page shows one assignment, sorts and filters.
 * Without scripts, the page shows all assignments, one below the other. The script never writes markup. */
#ifndef DLAB_CLASS_PAGE_CONTROLS_H
#define DLAB_CLASS_PAGE_CONTROLS_H

extern const char CLASS_PAGE_CSS[], CLASS_PAGE_SCRIPT[];

#endif
