/* certificates.h - finds the certificate authorities for HTTPS. */
#ifndef DLAB_CERTIFICATES_H
#define DLAB_CERTIFICATES_H

#include "libcurl.h"

/* The libcurl in the relocatable archive knows only Debian's file. If libcurl's default is missing, this selects
 * another distribution's, or else the archive's own copy. */
void certificates_choose(CURL *);

#endif
