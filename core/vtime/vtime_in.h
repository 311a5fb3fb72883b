/* vtime_in.h - what the files of vtime share. Nobody else includes it.
 *
 *   vtime.c         who runs: the choice of the seed, stops, births and ends
 *   vtime_await.c   a thread that does not stop by itself; vtime_spin.c: whether it only spins
 *   vtime_polling.c threads that poll instead of blocking; vtime_spin_watch.c: in a loop without system calls
 *   vtime_preempt.c time slices for threads that only read the clock
 *   vtime_calls.c   the table: what each call means
 *   vtime_fds.c     calls that wait for descriptors
 *   vtime_sockets.c those of the simulated network; vtime_transfer.c: their bytes
 *   vtime_pass.c    writes that need not stop
 *   vtime_files.c   the times of files
 *   vtime_view.c    calls that name something private to the program: vtime_proc.c, vtime_shm.c, vtime_host.c
 *   vtime_disk.c    calls that matter at a power loss
 *   vtime_clock.c   clocks that drift and jump
 *   vtime_socket_files.c  Unix socket files left behind
 *   vtime_support.c whether this machine allows virtual time
 *   vtime_futex.c   locks
 *   vtime_turns.c   what the choice of the seed leads to
 *   vtime_exec.c    how a program starts: the filter, the page that it shares with us, the clock
 *   snapshot.c      a frozen process, whose copies are new programs
 *   vtime_meter.c   what computing costs
 *   vtime_gate.c    calls that are made in a program's name
 *   vtime_x86_64.c, vtime_arm64.c  registers, and what else belongs to the processor
 *   vtime_stub.c    the code that runs inside the program
 *
 * A thread stands still in one of these states, or is the one that runs:
 *
 *   READY --let go--> (runs) --a call that waits--> FUTEX, SLEEP, SIGNAL or LOOK --woken, or its time has come--> READY
 *
 * LOOK is for all that only the kernel can answer. The call is made in a form that does not wait; when it comes back
 * empty, the thread waits, and looks again when another one has run or its time is over. */
#ifndef DLAB_VTIME_IN_H
#define DLAB_VTIME_IN_H

#if defined(__linux__) && (defined(__x86_64__) || defined(__AARCH64EL__))
#define VTIME_HERE
#endif

#include "vtime.h"

#ifdef VTIME_HERE

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/user.h>

#include "net/net.h"
#include "kernel_abi.h"

#ifdef __x86_64__
#include "vtime_x86_64.h"
#else
#include "vtime_arm64.h"
#endif

#define MONOTONIC_BASE (1000 * NS_PER_S)               /* CLOCK_MONOTONIC at time 0: some take 0 for "never" */
#define WALL_BASE (VTIME_EPOCH_S * NS_PER_S)           /* CLOCK_REALTIME then */
#define FIRST_ID 0x400000                              /* our numbers of processes are above every real one */

/* --- the page that a program shares with us --- */

struct vtime_page {
	int64_t now;         /* CLOCK_MONOTONIC */
	int64_t stop_at;     /* a read of the clock that would reach it asks us */
	int64_t reads;       /* of the clock, since the thread was let go */
	int64_t streak;      /* clock reads since the last other system call */
	int64_t free_reads;  /* so many more take no time (starts_instantly) */
	int64_t functions;   /* so many more of Go's may begin before the meter traps */
	int64_t pass, said;  /* 1: it may write once to its stdout without a stop; when it did */
	int64_t log_room;    /* bytes that it may write to its stderr without a stop, if they end no line */
	int64_t wall;        /* what CLOCK_REALTIME is ahead */
	int64_t zero[2];     /* a time-out of 0 */
	unsigned char scratch[2048]; /* what our own calls point to */
	struct local_clock clock; /* turns `now` into what the program reads */
};

enum { SPEECH_SURE = 32768 }; /* bytes that its stdout takes at once */

#define SCRATCH_AT (PAGE_AT + offsetof(struct vtime_page, scratch))

/* What a program computes cannot be counted alike on all machines. But who works reads the clock now and then, and Go
 * does so whenever it changes from one goroutine to another. So a read takes a microsecond: what was done before is in
 * it. Who reads on and on and does nothing else waits for a time: greater steps. */
static inline __attribute__((always_inline)) int64_t read_cost(int64_t reads)
{
	return reads < 4096 ? 1000 : 20000;
}

/* Counts a clock read and returns its cost. Runtimes such as .NET calibrate by doubling a batch of work until it takes
 * more than a microsecond. Work takes no virtual time, so consecutive reads cost slightly more than that. */
static inline __attribute__((always_inline)) int64_t charge_read(volatile struct vtime_page *page)
{
	enum { PLAIN_READS = 8, EXTRA_NS = 10 };
	return read_cost(page->reads++) + (page->streak++ < PLAIN_READS ? 0 : EXTRA_NS);
}

/* The code of vtime_stub.c, which is copied to CODE_AT; it begins with the gate: `syscall`, and a trap. Then comes
 * the `syscall` of a pass. The filter reports neither. */
extern const char __start_vtime_stub[], __stop_vtime_stub[];
long stub_clock_gettime(int clock, void *to);
long stub_gettimeofday(void *to, void *zone);
long stub_time(int64_t *to);
long stub_getcpu(unsigned *cpu, unsigned *node);
long stub_getrandom(void);
long stub_write(int fd, const void *from, size_t n);
void stub_write_entry(void); /* the same, as the C library's changed write calls it */

/* Where one of them stands in a program. */
static inline uint64_t stub_place(uintptr_t function)
{
	return CODE_AT + (function - (uintptr_t)__start_vtime_stub);
}

/* --- what is known of a program --- */

enum state {
	GONE, READY, FUTEX, SLEEP, SIGNAL, LOOK, VFORK,
	SPIN,   /* in a loop that only another thread can end, paused for polling, or preempted */
	LEFT,   /* the first thread, before the others */
	KERNEL, /* in a call that we do not know */
};

struct image { /* shared by a process and its forks, until one of them starts another program */
	struct vtime_page *page;
	int users;
	bool stays; /* its write is not changed (any more) */
	bool was_signalled_in_write; /* nor for its log: the handler returns into the middle of that code */
	uint64_t trampolines_at, trampolines_n; /* bytes of its meter */
};

/* What a descriptor is. */
enum fd_kind {
	FD_PROMPT, /* a folder, /dev/null, or nothing: it never waits */
	FD_FILE,   /* nor does that */
	FD_CHANCE, /* /dev/urandom */
	FD_PIPE,
	FD_OTHER,
	FD_STDIN, FD_STDOUT, FD_STDERR, /* what we, or whoever started us, hold the other end of */
};

/* One of the first three, which are asked for at every line: it is looked at once, until somebody changes one. */
struct door {
	uint64_t changes;     /* v->changes then */
	enum fd_kind kind;
	bool never_waits;
};

struct process {
	struct door door[3];
	pid_t pid, inner;     /* the kernel's number for it: to us, and to itself, which is another one in a box */
	int id;               /* the number that it is told */
	int parent;           /* the id */
	int threads;
	struct image *image;
};

/* Cleared by every system call except a clock read. */
struct preemption {
	bool is_busy_waiting; /* it has used up a time slice */
	bool is_preempted;    /* that is the reason for its state SPIN */
	unsigned doublings;   /* of its next slice */
	int64_t reads;        /* page->reads when it was last preempted */
	uint64_t handed_over; /* v->handed_over then */
};

struct thread {
	pid_t tid, inner;
	int id;
	struct process *of;
	enum state state;
	int64_t deadline;     /* VTIME_NEVER: none */
	bool follows_wall;    /* the deadline is an absolute wall-clock time */
	uint64_t order;       /* place in the queue of a futex */

	/* the call that it stands in */
	bool at_call;         /* nobody has looked at it yet */
	bool moved;           /* something else was called since it stopped: it cannot simply go on with this one */
	bool again;           /* it was begun before: its deadline stands */
	struct user_regs_struct regs;
	int nr;               /* -1: it has made none yet */
	uint64_t arg[6];
	uint64_t done;        /* bytes written so far */

	uint64_t futex[2];    /* what it waits for: futex_key */
	uint32_t bits;
	const uint64_t *watched; /* LOOK: a count that goes on when it may find something */
	uint64_t looked;      /* that count at its last look */
	int borrowed;         /* owned: our copy of the epoll or pipe that it waits for; -1: none */
	uint64_t clear;       /* a word that is cleared and woken when it ends (CLONE_CHILD_CLEARTID) */
	struct thread *parent;/* that waits for this one in vfork */

	bool has_mask;        /* its call says what is blocked while it waits */
	uint64_t mask;
	bool has_signal;      /* one was pending for it when that was looked at last */
	bool repeats;         /* it makes its call once more, and that is left to the kernel */
	int signal;           /* to be passed on when it is let go */
	bool broken_off;      /* its call ends because of a signal */
	bool is_stopping;     /* it has not reported a SIGSTOP of ours yet */
	unsigned spins;       /* how often it was found to, since its last call */
	struct spin_watch *watch; /* owned; NULL: no breakpoint is set */
	int patience;         /* KERNEL: how many ms more it is waited for */
	int64_t stuck_cpu_ns; /* KERNEL: its CPU time when it blocked */
	bool traps_tsc;
	unsigned idle;        /* looks in vain without waiting, one after the other */
	unsigned free_calls;  /* that took no time, likewise */
	int64_t polls;        /* weighted count since it last blocked or was paused, or the program did I/O */
	unsigned naps;        /* short sleeps, one after the other, while no other thread ran */
	uint64_t napped;      /* v->handed_over at the last one */
	struct preemption preemption;
	bool blocks_outside;  /* this call may wait for somebody outside */
};

enum timer_kind { TIMER_ALARM, TIMER_FD, TIMER_POSIX };

struct timer {
	enum timer_kind kind;
	struct process *of;
	int which;            /* its descriptor, or number */
	int64_t due, every;   /* VTIME_NEVER: it is off; 0: once */
	bool follows_wall;    /* as in a thread */
	uint64_t count;       /* TIMER_FD: since it was read */
	int signal;           /* TIMER_POSIX: 0: none */
	pid_t tid;            /* who gets it */
	uint64_t value;
};

struct vtime {
	struct user_ids user;
	struct process **process; /* owned, as all in here */
	struct thread **thread;
	struct timer *timer;
	size_t processes, threads, timers;
	size_t process_cap, thread_cap, timer_cap;
	size_t living;        /* threads */
	struct process *first;
	int next_id;

	int64_t now;          /* CLOCK_MONOTONIC */
	struct local_clock clock; /* against `now` */
	int64_t idled;        /* how much of it went by while all waited */
	int64_t horizon;
	int64_t functions;    /* as in the page */
	int slowness;         /* as in vtime_spec */
	int64_t stop_at;      /* of the thread that runs */
	int64_t slice_end;    /* when that thread is preempted, unless it makes a system call */
	uint64_t events;      /* how often a thread was let go, or something came from outside */
	uint64_t inputs;      /* the latter alone */
	uint64_t orders;
	int64_t busy;         /* weighted count of polls and clock reads since all threads were last blocked */
	struct busy_stretch { /* since then too; all zero at its start */
		int64_t looked_ns;   /* real time */
		int64_t cpu_ns, now; /* at the first look */
	} stretch;
	bool has_replied;     /* it has written to its stdout */
	int64_t last_io;
	bool has_new_input;   /* since the last vtime_run */
	struct rng chance;    /* what programs draw */
	uint64_t draws;       /* from it, in words */
	struct rng choice;    /* who is next */
	unsigned calm;        /* of so many calls, one lets another thread go */

	int in;               /* borrowed: our end of its stdin; -1 */
	uint64_t outside[3];  /* the inodes of its stdin, stdout and stderr */
	uint64_t changes;     /* how often one of the first three descriptors of a process may have become another thing */
	bool is_heard, spoke, logged;
	int64_t said;
	struct log_pieces {
		int64_t stops; /* inside lines of its log, less a few for each line */
		int64_t room;  /* for page->log_room */
		bool is_frequent, is_reported;
	} log;
	struct net *net;      /* borrowed; NULL: it has none */
	int host;
	struct file_times *files, own_files; /* borrowed: somebody's, or the latter */
	struct disk *disk;    /* borrowed; NULL: it has none */
	bool (*halts)(void *); /* see vtime_halt_when; or NULL */
	void *halts_ctx;
	bool traces_disk;     /* the filter for disk_calls is installed */
	struct temp_folder *temp; /* borrowed; or NULL */
	bool removes_sockets; /* as in vtime_spec */
	struct socket_file *socket_files;
	struct shared_memory *shm; /* NULL until it creates some */

	bool gives_way;       /* the thread that runs wants another one to have its turn */
	struct turns *turns;  /* borrowed, as the name; NULL: nobody counts */
	const char *name;
	int last;             /* the id of the thread that ran last */
	uint64_t handed_over; /* how often that was another one than before */
	int64_t since;        /* when its turn began */
	int told[2];          /* ids of two threads whose next words are to be told; 0: none */
	bool begun;           /* it has waited once: before, it costs no time, as files may be cached or not */
	bool is_starting;     /* its clock is frozen (starts_instantly) */
	uint64_t seed;
	bool settled;         /* it has waited since it was loaded: no more readers of the processor's clock are searched */
	bool signalled;       /* somebody may have got a signal */
	bool maybe_boxed;     /* somebody else has made its process */
	bool no_personality;  /* addresses are made constant by filling the space */
	int64_t hogged;       /* by a thread that computed for too long, the last time; 0: none has */
	bool ended;
	int status;
	char doubt[220];
};

/* --- vtime_busy.c --- */

void busy_note_turn(struct vtime *);

/* --- vtime.c --- */

void thread_ready(struct vtime *, struct thread *);
/* PTRACE_CONT, or PTRACE_SYSCALL for a stop at the end of its call. 0, or -1: it is no more. */
static inline int thread_let_go(const struct thread *t, int how, int signal)
{
	return ptrace((enum __ptrace_request)how, t->tid, NULL, (void *)(intptr_t)signal) == 0 ? 0 : -1;
}
/* Its call ends with this result. */
void thread_finish(struct vtime *, struct thread *, long result);
/* waitpid for what cannot take long, whatever interrupts it: 0, or -1: there is nobody. */
int await_stop(pid_t tid, int *status);
void thread_ended(struct vtime *, struct thread *, int status);
/* It is about to end, and maybe its process with it. */
void thread_leaves(struct vtime *, struct thread *);
void vtime_doubts(struct vtime *, const char *fmt, ...) PRINTF_LIKE(2, 3);
/* One that stands still and can make a call of ours, or NULL. */
struct thread *thread_of(const struct vtime *, const struct process *);
/* Time passes in a look without effect: the next one takes longer, up to 1 ms, and none goes beyond the next event. */
void idle_pass(struct vtime *, struct thread *);

/* Ends the phase of vtime_spec.starts_instantly, if the program is in it. */
void start_is_over(struct vtime *);

/* --- vtime_await.c, vtime_spin.c --- */

enum { HOG_S = 1 }; /* of the real processor */
enum {
	AWAIT_STUCK = -1,    /* it sleeps in the kernel, and is not stopped */
	AWAIT_SPINS = -2,
	AWAIT_COMPUTES = -3, /* for v->hogged */
	AWAIT_CALLS = -4,    /* it has stopped before a call, which regs_read_call has read */
	AWAIT_GONE = -5,     /* its end has been recorded already */
};

/* A node's thread that never makes a call may be polling a queue that another thread fills. */
static inline bool may_poll_memory(const struct vtime *v)
{
	return v->is_heard && v->living > 1;
}

/* Waits until it stops or ends: as waitpid says it, or one of the above. */
int thread_await(struct vtime *, struct thread *);
/* The same for a call of ours, which can only be stuck. */
int thread_await_call(struct vtime *, struct thread *);
/* If a thread in state KERNEL has woken up, waits until it stops, blocks again or has computed for a while. */
void thread_await_woken(const struct thread *);
/* Leads a thread on that stands still. True: it spins, and stands where the seed says. `other_stop`: what has stopped
 * it on the way, as waitpid gives it; or 0. */
bool spin_find(const struct vtime *, struct thread *, bool long_laps, int *other_stop);
/* PTRACE_SINGLESTEP. False if something else stopped the thread first. */
bool kernel_step(struct thread *, int *other_stop);

/* --- vtime_spin_watch.c --- */

struct pose;
/* Sets a breakpoint at lap[first] of a spin loop of n instructions. Does nothing without debug registers. */
void spin_watch_set(struct thread *, const struct pose *lap, size_t n, size_t first);
/* 0 if the thread has no breakpoint. */
uint64_t spin_watch_address(const struct thread *);
/* True if the thread's SIGTRAP came from its breakpoint. */
bool spin_watch_is_hit(const struct thread *);
/* May pause the thread. Returns 0, or the wait status of another stop that happened meanwhile. */
int spin_watch_take_hit(struct vtime *, struct thread *);
void spin_watch_free(struct thread *);

/* --- memory of a program: 0, or -1 --- */

int memory_get(const struct thread *, uint64_t at, void *to, size_t n);
int memory_put(const struct thread *, uint64_t at, const void *from, size_t n);
/* Also where the program itself may not write. */
int text_put(const struct thread *, uint64_t at, const void *from, size_t n);
/* For a call of ours to point to: returns where it stands in the program. */
uint64_t scratch_put(const struct thread *, const void *from, size_t n);

/* --- vtime_calls.c --- */

/* What becomes of a call. */
enum fate {
	GOES,  /* the kernel does it, and it does not wait */
	OVER,  /* thread_finish has said how it ended */
	WAITS, /* the thread's state says for what */
};

struct system_call {
	int nr;
	const char *name;
	enum fate (*begin)(struct vtime *, struct thread *);
	int detail;           /* what `begin` has to know of it */
	int cost_ns;          /* how long it takes */
};

extern const struct system_call system_calls[]; /* those that the filter reports; ended by a name of NULL */
const struct system_call *call_find(int nr);
/* Begins the call that the thread stands before. */
enum fate call_begin(struct vtime *, struct thread *);
/* Does what it means, for the first time or as another look. */
enum fate call_try(struct vtime *, struct thread *);
enum fate call_over(struct vtime *, struct thread *, long result);
/* The call itself, unchanged, when it is known not to wait. */
enum fate call_goes(struct vtime *, struct thread *);
/* A signal that is caught may end it, and it begins anew where the program has asked for that (SA_RESTART). */
bool call_restarts(int nr);
/* The signals that are blocked while its call waits stand there; 0: those that always are. */
void call_mask(struct thread *, uint64_t at);
/* A sleep that is broken off tells how long it should have gone on. */
void call_tell_rest(const struct vtime *, const struct thread *);
/* For calls that look: an answer, or the thread waits until its deadline, which ends the call with `late`. */
enum fate call_looked(struct vtime *, struct thread *, bool found, long result, long late);
/* The same for one that has found nothing, and need not look again while that count stands still. */
enum fate call_watches(struct vtime *, struct thread *, const uint64_t *count, long late);
/* From now on for so long, unless the call was begun before; 0: it must not wait at all. */
void call_deadline(struct vtime *, struct thread *, int64_t span_ns);
/* A struct timespec or timeval (unit: 1000) in the program; VTIME_NEVER for NULL. */
int64_t span_at(const struct thread *, uint64_t at, int unit);
/* Draws chance for the program. */
void chance_put(struct vtime *, struct thread *, uint64_t at, uint64_t n);
void timers_fire(struct vtime *);
int64_t timers_next(const struct vtime *);
struct timer *timer_of_fd(struct vtime *, const struct thread *, int fd);
/* False: its descriptor is another thing now. */
bool timer_clear(struct vtime *, struct thread *, struct timer *);

/* --- vtime_polling.c --- */

/* True if the program has been busy for so long that its polls are counted. */
bool polling_suspected(const struct vtime *);
void polling_note_poll(struct vtime *, struct thread *);
void polling_note_clock(struct vtime *, struct thread *, int64_t reads);
/* A clock read that stopped the thread. */
void polling_note_clock_call(struct vtime *, struct thread *);
void polling_note_call(struct vtime *, struct thread *, const struct system_call *, enum fate, bool was_poll);
/* Resumes paused threads. */
void polling_note_io(struct vtime *);
/* No thread is runnable before `until`. */
void polling_note_idle(struct vtime *, int64_t until);
/* The time up to which the running thread may read the clock without stopping. */
int64_t polling_clock_limit(const struct vtime *);
bool polling_should_pause(const struct vtime *, const struct thread *);
void polling_pause(struct vtime *, struct thread *);
/* call_goes for a nonblocking call, which counts as a poll if it fails with EAGAIN. */
enum fate call_polls(struct vtime *, struct thread *);

/* --- vtime_preempt.c --- */

/* Starts the thread's time slice. */
void preempt_begin_turn(struct vtime *, struct thread *);
/* The running thread makes a system call other than a clock read. */
void preempt_note_call(struct vtime *, struct thread *);
/* True if the running thread's slice is over, and it has lost its turn. */
bool preempt_if_due(struct vtime *, struct thread *);
/* Call when no thread can run. True if a preempted thread is ready again. */
bool preempt_resume(struct vtime *);

/* --- vtime_fds.c --- */

enum fate begin_poll(struct vtime *, struct thread *);
enum fate begin_select(struct vtime *, struct thread *);
enum fate begin_epoll(struct vtime *, struct thread *);
enum fate begin_read(struct vtime *, struct thread *);
enum fate begin_write(struct vtime *, struct thread *);
enum fate begin_socket(struct vtime *, struct thread *);
/* One of the first three descriptors may become another thing. */
enum fate begin_change(struct vtime *, struct thread *);
/* Its wait is over. */
void fd_give_back(struct thread *);
/* As fstat in the program would. */
int fd_stat(const struct thread *, int fd, struct stat *);
/* O_NONBLOCK and the like; 0 if it is not open. */
unsigned fd_flags(const struct thread *, int fd);
bool fd_never_waits(const struct vtime *, const struct thread *, int fd);
/* How long the socket of its call may wait: setsockopt(SO_RCVTIMEO) and its like. */
int64_t patience_of(struct vtime *, struct thread *, bool reads);

/* --- vtime_pass.c --- */

/* At a write to its stdout. True: it can use passes now, and begins that write anew when its call is finished. */
bool pass_install(const struct vtime *, struct thread *);
/* Before it is let go. True: it has one, which is to be collected at its next stop. */
bool pass_give(const struct vtime *, const struct thread *);
void pass_collect(struct vtime *, struct thread *);
/* At a write to its stderr; returns as pass_install does. */
bool pass_install_for_log(struct vtime *, struct thread *);
/* Around every run. The first returns the room that the thread was given. */
int64_t pass_give_for_log(const struct vtime *, const struct thread *);
void pass_collect_for_log(struct vtime *, const struct vtime_page *, int64_t given);

/* --- vtime_sockets.c, vtime_transfer.c --- */

/* An iovec and a msghdr whose addresses are the program's. */
struct piece { uint64_t at, n; };
struct message {
	uint64_t name_at;
	uint32_t name_n;
	uint64_t pieces_at, pieces, control_at, control_n, flags;
};

enum fate begin_new_socket(struct vtime *, struct thread *);
/* False: its call is about no socket of the simulated network. */
bool socket_call(struct vtime *, struct thread *, enum fate *);
enum fate socket_read(struct vtime *, struct thread *, struct net_socket *);
enum fate socket_write(struct vtime *, struct thread *, struct net_socket *);
/* Until the socket changes. Where it must not wait, or no longer, its call ends with `result`. */
enum fate socket_waits(struct vtime *, struct thread *, const struct net_socket *, bool reads, long result);
/* A sockaddr of n bytes in the program. 0, or an errno. */
int address_get(const struct thread *, uint64_t at, uint32_t n, struct net_address *);
/* As getsockname does it; nothing for `at` 0. */
void address_put(const struct thread *, const struct net_socket *, struct net_address, uint64_t at, uint64_t size_at);

/* --- vtime_clock.c --- */

/* What the program's monotonic or wall clock shows now. */
int64_t clock_read(const struct vtime *, bool wall);
/* The true time at which its clock has advanced by `span` since `from`. */
int64_t clock_after(const struct vtime *, int64_t from, int64_t span);
/* The true time at which its clock shows `at`. */
int64_t clock_instant(const struct vtime *, int64_t at, bool wall);
/* The time until a deadline, by its clock; at least 0. */
int64_t clock_left(const struct vtime *, int64_t deadline);
/* Sets the deadline of a call that names an absolute time. */
void call_until(struct vtime *, struct thread *, int64_t at, bool wall);
void clock_publish(const struct vtime *, struct vtime_page *);

/* --- vtime_disk.c --- */

extern const struct system_call disk_calls[]; /* reported only if there is a disk; ended like system_calls */
/* Runs the thread's own call at the gate, and tells the disk, if there is one. */
long disk_gate_call(struct vtime *, struct thread *);
/* False unless its call is a synchronous write to the disk. */
bool disk_write_call(struct vtime *, struct thread *, enum fate *);

/* --- vtime_files.c --- */

enum { CALL_PATH_MAX = PATH_MAX + 64 };
/* How we reach the file that these two arguments of its call name; -1: the call has no such argument. */
void call_path(const struct thread *, int fd_arg, int path_arg, char path[CALL_PATH_MAX]);
enum fate begin_file_change(struct vtime *, struct thread *);
/* `detail`: the argument that says where the answer goes. */
enum fate begin_stat(struct vtime *, struct thread *);
/* Now. */
struct file_time *file_changed(struct vtime *, const struct stat *);

/* --- vtime_view.c, vtime_proc.c, vtime_shm.c, vtime_host.c --- */

enum { VIEW_PATH_MAX = 512, INTERFACE_REQUESTS = 0x89 /* the second byte of SIOCGIFADDR and its like */ };

struct view_call {
	int nr;
	/* False if the call concerns nothing of ours, and is left as it is. */
	bool (*answer)(struct vtime *, struct thread *, const struct view_call *, long *result);
	int path, target; /* the arguments that hold its paths; -1: none */
};

extern const struct view_call view_calls[]; /* reported by the filter; ended by an `answer` of NULL */
bool view_answer(struct vtime *, struct thread *, long *result);
/* For the running thread's call. False if it is the scheduler's matter; otherwise the thread can go on, or is GONE. */
bool view_take_call(struct vtime *, struct thread *);
/* These two change the path to the one that the kernel knows. False if it needs no change. */
bool proc_redirect(const struct vtime *, const struct thread *, char path[VIEW_PATH_MAX]);
bool shm_redirect(struct vtime *, const struct thread *, char path[VIEW_PATH_MAX], bool creates);
/* Appends the file's contents for this reader. False if it is to read the real file. */
bool proc_print(struct vtime *, const struct thread *, const char *path, struct buf *);
bool proc_answer_listing(struct vtime *, struct thread *, const struct view_call *, long *result);
/* The same for the files that resolve host names. */
bool host_print(const struct vtime *, const char *path, struct buf *);
bool host_answer_uname(struct vtime *, struct thread *, const struct view_call *, long *result);
bool host_answer_ioctl(const struct vtime *, const struct thread *, long *result);
/* True if an open with these flags comes from shm_open or sem_open, and may create the object. */
bool shm_is_created(const char *path, uint64_t flags);
bool shm_answer_get(struct vtime *, struct thread *, const struct view_call *, long *result);
bool shm_answer_use(struct vtime *, struct thread *, const struct view_call *, long *result);
/* Call once all processes have exited. */
void shm_remove(struct vtime *);

/* --- vtime_socket_files.c --- */

enum fate begin_bind(struct vtime *, struct thread *);
/* Call once all processes have exited. */
void socket_files_remove(struct vtime *);

/* --- vtime_futex.c --- */

enum fate begin_futex(struct vtime *, struct thread *);
/* Wakes up to `most` that wait for the word at `at` in the process of t. */
int futex_wake(struct vtime *, const struct thread *t, uint64_t at, uint32_t most, uint32_t bits);

/* --- vtime_turns.c --- */

/* Who runs: the one that was chosen, unless that is one detour too many. */
struct thread *turns_take(struct vtime *, struct thread *chosen);
/* It begins a call. */
void turns_note(struct vtime *, const struct thread *);

/* --- vtime_exec.c --- */

/* Starts the program, which stands before its first instruction then. -1: errno says why. */
pid_t program_start(const struct vtime_spec *);
/* After an exec: the page, the clock and chance of the new program. 0, or -1. */
int image_make(struct vtime *, struct thread *);
/* The same for a copy of a snapshot, which only lacks its own page. */
int image_adopt(struct vtime *, struct thread *);
/* An mmap of executable memory. */
enum fate begin_map_code(struct vtime *, struct thread *);
/* The kernel lets the program be started at constant addresses. */
bool personality_is_ours(void);
void image_leave(struct image *);

/* --- snapshot.c --- */

struct snapshot {
	struct thread call; /* its fork */
	uint64_t draws;     /* v->draws when it was frozen */
};

/* A copy that is traced, and stopped by its own SIGSTOP. -1: errno says why. */
pid_t snapshot_copy(const struct snapshot *);

/* --- vtime_meter.c --- */

/* Our copy of instructions, and where they stand in a program. */
struct code {
	uint64_t at;
	size_t n;
	unsigned char *bytes; /* owned */
};

/* A slice of work begins. */
void meter_fill(struct vtime *);
/* True: its SIGTRAP says that the slice is used up, whose time has passed now. */
bool meter_charges(struct vtime *, const struct thread *);

/* --- vtime_gate.c --- */

/* Has the thread make a call of ours, which does not wait, and returns its result. Its own call then is not begun yet.
 * */
long gate_call(struct vtime *, struct thread *, int nr, const uint64_t arg[6]);
#define GATE(v, t, nr, ...) gate_call(v, t, nr, (const uint64_t[6]){ __VA_ARGS__ })
/* The same before there is a gate: at its first instruction. */
long early_call(const struct thread *, const struct user_regs_struct *, int nr, const uint64_t arg[6]);
/* The address of a timespec of 0 in the program. */
uint64_t zero_timeout(const struct thread *);
/* The thread stands before the instruction of its call again. */
void regs_rewind(const struct thread *);
/* Of its next instruction. */
uint64_t regs_place(const struct thread *);

/* --- vtime_x86_64.c or vtime_arm64.c --- */

extern const unsigned char gate_code[GATE_BYTES]; /* a system call, and a trap */
/* 0, or -1. */
int regs_get(const struct thread *, struct user_regs_struct *);
/* The thread goes on with these registers, outside of any call. 0, or -1. */
int regs_resume(const struct thread *, const struct user_regs_struct *);
/* To borrow a thread at any stop for a gate call: saves its registers in t->regs, and puts them back. */
void regs_save(struct thread *);
void regs_restore(const struct thread *);
/* The thread's next instruction, at `at`, makes this call. */
void regs_start_call(const struct thread *, const struct user_regs_struct *from, uint64_t at, int nr,
	const uint64_t arg[6]);
/* Of the call that it has just made. */
long regs_result(const struct thread *);
/* The call that it stands before: regs, nr, arg. */
void regs_read_call(struct thread *);
/* The call has another number or other arguments: those in t. */
void regs_write_call(const struct thread *);
void regs_finish(const struct thread *, long result);
/* At the stop for a signal that has ended its call: the call fails, or restarts if the signal's action says so. */
void regs_break_off(struct vtime *, struct thread *, int signal, bool may_restart);
/* What a call returns to its caller is another number: at the end of that call. */
void regs_set_result(const struct thread *, long result);
/* Code that jumps to an address. */
void jump_write(unsigned char code[JUMP_BYTES], uint64_t to);
/* Changes the C library's write, in which the thread has stopped, to call the stub. False if its code is unknown. */
bool write_divert(struct thread *, bool even_with_threads);
/* Changes the text so that it counts. Returns what it jumps to then; n 0: it is no Go. The program begins at `base`. */
struct code meter_build(struct code *text, uint64_t base);
/* Moves the thread past the meter's trap. */
void meter_resume(const struct thread *);
/* A constant address below the lowest one that the kernel may choose for a first mapping. */
uint64_t mappings_floor(const struct user_regs_struct *);
/* Instructions that a program has mapped from a file. */
struct code_mapping {
	uint64_t begin, end, offset;
	const char *path; /* borrowed: how we reach the file */
};
enum { TEXT_MOST = 32 << 20 }; /* bytes that are copied out of a program to be searched */
/* In a new process: has the kernel trap reads of the processor's clock, where it can. */
void tsc_trap(void);
/* The same after an exec, whose caller may have been released. The registers are those for early_call. */
void tsc_trap_again(const struct thread *, const struct user_regs_struct *);
/* Before the code runs: finds the instructions that read the processor's clock. */
void tsc_search(const struct thread *, const struct code_mapping *);
/* The signal comes from an instruction that reads the processor's clock: it was told ours. */
bool tsc_read(struct vtime *, struct thread *, int signal);
/* At a call: from now on that instruction is not searched any more. */
void tsc_release(struct thread *);
/* A thread between two instructions. */
struct pose {
	uint64_t at, hash; /* of its registers */
	bool is_plain;     /* the next instruction is no call or trap, and cannot see that it is led */
};
struct pose pose_read(const struct thread *);
/* Executes one instruction. False if something else stopped the thread first. */
bool thread_step(struct thread *, int *other_stop);
/* Sets the thread's one hardware breakpoint; 0 removes it. False without debug registers. */
bool breakpoint_set(const struct thread *, uint64_t at);
/* After a hit: lets the thread go on without hitting it again immediately. */
void breakpoint_leave(struct thread *, int *other_stop);
/* How the thread was made that an event tells of. */
struct birth { bool is_thread; uint64_t clear; };
struct birth birth_read(struct thread *parent);
bool regs_in_exit(const struct thread *);

#endif
#endif
