#include "mit_words.h"

#include <ctype.h>
#include <strings.h>

#include "base/compare.h"

enum mit_use { MIT_SHOWN, MIT_TYPED };

/* The first row that matches whole words applies. */
static const struct mit_word {
	const char *ours, *theirs;
	enum mit_use use;
} mit_words[] = {
	{ "raft", "raft1", MIT_TYPED },
	{ "elect", "3A", MIT_TYPED }, { "elect", "2A", MIT_TYPED }, /* Raft was lab 2 until 2023 */
	{ "log", "3B", MIT_TYPED }, { "log", "2B", MIT_TYPED },
	{ "persist", "3C", MIT_TYPED }, { "persist", "2C", MIT_TYPED },
	{ "snap", "3D", MIT_TYPED }, { "snap", "2D", MIT_TYPED },

	{ "applies a proposed command and replies propose_ok", "sends a command from Start on applyCh", MIT_SHOWN },
	{ "propose commands", "call Start", MIT_SHOWN },
	{ "propose_ok", "Start's result", MIT_SHOWN },
	{ "propose", "Start", MIT_SHOWN },
	{ "error 11 (temporarily-unavailable)", "isLeader=false", MIT_SHOWN },
	{ "error 11", "isLeader=false", MIT_SHOWN },
	{ "its state report", "GetState", MIT_SHOWN },
	{ "reports apply", "sends on applyCh", MIT_SHOWN },
	{ "report apply with \"snapshot\":true", "start from the persister's snapshot", MIT_SHOWN },
	{ "vote=null", "(no vote seen)", MIT_SHOWN }, /* the shim sees granted votes, not votedFor */
	{ "did not answer the propose request sent", "did not apply the command that Start got", MIT_SHOWN },
	{ "report its snapshot first", "find its snapshot in the persister", MIT_SHOWN },
	{ "answered init", "returned from Make", MIT_SHOWN },
	{ "init handler", "Make", MIT_SHOWN },
	{ "init_ok", "return from Make", MIT_SHOWN },
	{ "init", "Make", MIT_SHOWN },
	{ "on disk", "in the persister", MIT_SHOWN },
	{ "from disk", "from the persister", MIT_SHOWN },
	{ "disk usage", "the persister's size", MIT_SHOWN },
	{ "its files", "the persister", MIT_SHOWN },
	{ "file writes", "calls of persister.Save", MIT_SHOWN },
	{ "file write", "call of persister.Save", MIT_SHOWN },
	{ "save", "persist", MIT_SHOWN },
	{ "saves", "persists", MIT_SHOWN },
	{ "saved", "persisted", MIT_SHOWN },

	{ "request_vote", "RequestVote", MIT_SHOWN },
	{ "request_vote_ok", "RequestVoteReply", MIT_SHOWN },
	{ "append_entries", "AppendEntries", MIT_SHOWN },
	{ "append_entries_ok", "AppendEntriesReply", MIT_SHOWN },
	{ "install_snapshot", "InstallSnapshot", MIT_SHOWN },
	{ "install_snapshot_ok", "InstallSnapshotReply", MIT_SHOWN },
	{ "candidate_id", "candidateId", MIT_SHOWN },
	{ "last_log_index", "lastLogIndex", MIT_SHOWN },
	{ "last_log_term", "lastLogTerm", MIT_SHOWN },
	{ "vote_granted", "voteGranted", MIT_SHOWN },
	{ "prev_log_index", "prevLogIndex", MIT_SHOWN },
	{ "prev_log_term", "prevLogTerm", MIT_SHOWN },
	{ "leader_commit", "leaderCommit", MIT_SHOWN },
	{ "next_index", "nextIndex", MIT_SHOWN },
	{ "match_index", "matchIndex", MIT_SHOWN },
};

static size_t mit_words_used;

void mit_words_enable(void)
{
	mit_words_used = ARRAY_LEN(mit_words);
}

/* A name such as append_entries.go is one word. */
static size_t mit_word_length(const char *text)
{
	size_t n = 0;
	while (isalnum((unsigned char)text[n]) || text[n] == '_' || (text[n] == '.' && isalpha((unsigned char)text[n + 1])))
		n++;
	return n;
}

static const struct mit_word *mit_word_at(const char *text)
{
	for (const struct mit_word *w = mit_words; w < mit_words + mit_words_used; w++)
		if (w->use == MIT_SHOWN && starts_with(text, w->ours) && !mit_word_length(text + strlen(w->ours)))
			return w;
	return NULL;
}

/* Of a node's name in prose; otherwise -1. */
static int mit_peer_number(const char *word)
{
	bool is_node = mit_word_length(word) == 2 && word[0] == 'n' && isdigit((unsigned char)word[1]);
	return is_node && word[2] != '"' && word[2] != '\'' ? word[1] - '1' : -1;
}

void mit_words_add(struct buf *b, const char *text, bool numbers_peers)
{
	unsigned numbered = 0;
	bool quotes_code = strstr(text, ".go:"); /* such as a panic, whose words are the student's */
	for (size_t n; *text; text += n) {
		const struct mit_word *w = quotes_code ? NULL : mit_word_at(text);
		int peer = mit_words_used && numbers_peers ? mit_peer_number(text) : -1;
		n = w ? strlen(w->ours) : mit_word_length(text);
		n += !n;
		buf_slice(b, w ? slice_of(w->theirs) : (struct slice){ text, n });
		if (peer >= 0 && !(numbered & 1U << peer)) {
			buf_printf(b, " (peer %d)", peer);
			numbered |= 1U << peer;
		}
	}
}

const char *mit_words_argument(const char *word)
{
	for (const struct mit_word *w = mit_words; w < mit_words + mit_words_used; w++)
		if (w->use == MIT_TYPED && strcasecmp(word, w->theirs) == 0)
			return w->ours;
	return word;
}
