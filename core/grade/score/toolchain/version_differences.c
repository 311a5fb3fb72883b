#include "toolchain.h"

#include "base/text_match.h"
#include "grade/score/lab_tests.h"

/* The first error of a build, with the lines that explain it. Later errors may only be its consequences. */
#define FIRST_ERROR \
	"^([^ \t].*: ((fatal )?error: |undefined reference)|error[:[]|\\w*Error\\b|[^ \t]+\\.go:[0-9]+:).*" \
	"(\n[^:]*$)?(\n( .*|Caused by:)?)*"

/* Scripts get the build's command as their arguments. This sets $cc to the C compiler that the build uses. */
#define FIND_CC "cc=${CC:-cc}; case $1 in *cc | *gcc-[0-9]*) cc=$1; shift; set -- cc \"$@\";; esac; "
/* Repeats the build with further options for the C compiler. The build's own options come later, and override them. */
#define BUILD_WITH_OPTIONS FIND_CC \
	"bin=$(mktemp -d \"$PWD/.cc.XXXXXX\") && " \
	"printf '#!/bin/sh\\nexec %%s %%s \"$@\"\\n' \"$(command -v $cc | head -n 1)\" '%s' >\"$bin/cc\" && " \
	"chmod 755 \"$bin/cc\" && ln -s cc \"$bin/gcc\" && CC=cc PATH=$bin:$PATH exec \"$@\""

#define GCC "GCC", FIND_CC "$cc -dumpversion"

/* A tool with options stands for a compiler that is made to act as another version does. */
static const struct tool {
	const char *name, *version_script, *options;
} gcc = { GCC, nullptr },
	gcc_as_c17 = { GCC, "-std=gnu17 -fpermissive" },
	gcc_as_c23 = { GCC, "-std=gnu2x" },
	/* GCC 12 has only a part of C23, and macros can replace some of the rest. */
	gcc_12_as_c23 = { GCC, "-std=gnu2x -include stdbool.h -include stdalign.h \"-Dnullptr=((void *)0)\" "
		"-Dauto=__auto_type -Dstatic_assert=_Static_assert -Dthread_local=_Thread_local" },
	go = { "Go", "cd / && go version", nullptr },
	java = { "Java", "java -version", nullptr },
	node = { "Node.js", "node --version", nullptr },
	python = { "Python", "python3 --version", nullptr },
	rust = { "Rust", "cd / && rustc --version", nullptr };

#define ANY_VERSION "", "999"
#define ANY_C_ERROR "\\.[ch]:"

/* A row applies if the installed version is in its range, and the error matches its regular expression. Messages that
 * only the wrong version can print need no range.
 *
 * Some messages have ordinary causes too: GCC 14 reports a misspelled function as it does a missing #include, which
 * GCC 13 accepts. A row whose tool has options therefore applies only if the build succeeds with them. If the build
 * still fails, the following rows see the error that remains. */
static const struct difference {
	const struct tool *tool;
	const char *from, *below;
	const char *error;
} differences[] = {
	/* C23 is the default since GCC 15. */
	{ &gcc_12_as_c23, "", "13", ANY_C_ERROR },
	{ &gcc_as_c23, "13", "15", ANY_C_ERROR },
	{ &gcc, "", "13", "\\b(constexpr|nullptr|nullptr_t|typeof_unqual|char8_t)\\b|\\benum\\b[^;{]*:|\\(static\\b|"
		"unknown type name \\W+bool\\b|\\b(true|false)\\W+ undeclared|reference to .unreachable|"
		"requires a named argument before|\"va_start\" requires 2|variable-sized object may not be initialized" },
	{ &gcc, "", "15", "#embed|\\b_BitInt\\b|invalid suffix \"u?wb\"|redefinition of \\W+(struct|union) " },
	{ &gcc, "", "16", "\\b(_Countof|_Maxof|_Minof)\\b" },
	{ &gcc, ANY_VERSION, "unrecognized command-line option|std(ckdint|bit|countof)\\.h: No such file|"
		"(reference to|declaration of function) \\W+"
		"(strlcpy|strlcat|arc4random\\w*|memset_explicit|free_sized)\\b" },
	/* GCC 14 made errors of several warnings, and C23 took names such as bool, and changed the meaning of f(). */
	{ &gcc_as_c17, "14", "999", ANY_C_ERROR },

	/* The names are from Go's api/go1.19.txt to go1.26.txt. */
	{ &go, ANY_VERSION, "invalid go version|unknown directive: toolchain|requires go >= |not defined: -buildvcs|"
		"package (slices|maps|cmp|iter|unique|weak|log/slog|math/rand/v2) is not in |"
		"cannot range over .*(type u?int[0-9]*|int constant[ 0-9]*|type func\\(.*)\\)$|does not implement comparable|"
		"undefined: (min|max|clear|"
		"atomic\\.(Bool|Pointer|(And|Or)?(Int32|Int64|Uint32|Uint64|Uintptr))|"
		"binary\\.(Append\\w*|Decode|Encode|NativeEndian)|bytes\\.Clone|cmp\\.Or|"
		"(bytes|strings)\\.(ContainsFunc|CutPrefix|CutSuffix|Lines|\\w+Seq)|"
		"context\\.(AfterFunc|CancelCauseFunc|\\w*Cause|WithoutCancel)|debug\\.Set(CrashOutput|MemoryLimit)|"
		"errors\\.(AsType|ErrUnsupported|Join)|exec\\.ErrDot|filepath\\.(IsLocal|Localize|SkipAll)|"
		"flag\\.(BoolFunc|TextVar)|fmt\\.(Append\\w*|FormatString)|hex\\.Append\\w+|http\\.MaxBytesError|"
		"io\\.(New)?OffsetWriter|maphash\\.(Bytes|String|\\w*Comparable)|maps\\.(All|Collect|Insert|Keys|Values)|"
		"os\\.(CopyFS|\\w*Root)|rand\\.Text|reflect\\.(SliceAt|TypeAssert|TypeFor)|runtime\\.(\\w*Cleanup|Pinner)|"
		"slices\\.(All|AppendSeq|Backward|Chunk|Collect|Concat|Repeat|Sorted\\w*|Values)|"
		"slog\\.(DiscardHandler|GroupAttrs|\\w*MultiHandler|SetLogLoggerLevel)|sort\\.Find|"
		"sync\\.Once(Func|Values?)|time\\.(DateOnly|DateTime|TimeOnly)|url\\.JoinPath|"
		"unsafe\\.(String\\w*|SliceData))$|"
		"(WaitGroup|time\\.(Time|Duration)|sync\\.Map|bytes\\.Buffer|atomic\\.\\w+|Endian) has no field or method "
		"(Go|Compare|Abs|Append\\w+|Clear|CompareAnd\\w+|Swap|Available\\w*|Peek|And|Or)\\b" },
	{ &go, "", "1.21", "cannot infer|cannot use generic function .* without instantiation" },

	{ &java, ANY_VERSION, "preview (feature|API)|not supported in -source|release version [0-9]+ not supported|"
		"invalid (source|target) release|class file has wrong version|UnsupportedClassVersionError" },
	{ &java, "", "21", "symbol: +(method ((get|add|remove|put)(First|Last)|(poll)?([fF]irst|[lL]ast)Entry|reversed|"
		"sequenced\\w+|clamp|ceilDiv|ceilMod|new(Linked)?Hash(Map|Set)|\\w*Virtual\\w*|threadId|resultNow|repeat|"
		"isPositive|splitWithDelimiters)\\(|class Sequenced)" },
	{ &java, "", "22", "'_' is a keyword" },
	{ &java, "", "25", "must be first statement in constructor|import module |"
		"symbol: +(method gather\\(|\\w+ (IO|Gatherers?|ScopedValue)$)" },

	/* E0658 is a feature that this version has not stabilized. The last messages are of lints that became errors. */
	{ &rust, ANY_VERSION, "error\\[E0658\\]|feature `edition.*is required|this version of Cargo is older than|"
		"lock file version|requires rustc |argument for `--edition` must be|"
		"implicit autoref creates|depends on never type fallback|non-binding let on a synchronization lock|"
		"to `&(mut )?T` is undefined behavior" },
	{ &rust, "", "1.93", "error\\[E0(599|432|433)\\].*`(\\w+::)*(is_none_or|take_if|pop_if|pop_(front|back)_if|"
		"extract_if|get_disjoint_mut|(split_)?(first|last)_chunk|as_chunks|chunk_by|is_multiple_of|midpoint|isqrt|"
		"abs_diff|cast_(un)?signed|from_(mins|hours)|repeat_n|trim_ascii|LazyLock|LazyCell|OnceLock|OnceCell)`" },

	{ &node, ANY_VERSION, "TypeError: (Object\\.groupBy|Map\\.groupBy|Promise\\.(withResolvers|try)|Array\\.fromAsync|"
		"Iterator\\.(from|concat)|Math\\.sumPrecise|RegExp\\.escape|Error\\.isError|Uint8Array\\.from(Hex|Base64)|"
		"util\\.is(Array|Boolean|Function|Null|Number|Object|String|Undefined)) is not a function|"
		"ReferenceError: (Iterator|Temporal|structuredClone|(Async)?DisposableStack) is not defined|"
		"SyntaxError: Unexpected identifier 'assert'|node: bad option" },
	{ &node, "", "18", "SyntaxError|ERR_REQUIRE_ESM" }, /* it cannot read the SDK */
	{ &node, "", "20", "\\.(toSorted|toReversed|toSpliced|with) is not a function" },
	{ &node, "", "22", "\\.(union|intersection|(symmetricD|d)ifference|is(Sub|Super)setOf|isDisjointFrom|toArray|"
		"(keys|values|entries)\\(\\.\\.\\.\\)\\.(map|filter|reduce|some|every|find|forEach|flatMap|take|drop)) "
		"is not a function" },
	{ &node, "", "22.18", "ERR_UNKNOWN_FILE_EXTENSION|ERR_REQUIRE_ESM|ERR_UNKNOWN_BUILTIN_MODULE|"
		"Cannot use import statement outside a module" },
	{ &node, "", "24", "^\\s*(await )?using \\w+ =.*\n.*\n+SyntaxError" },
	{ &node, "", "26", "\\.(getOrInsert\\w*|toBase64|toHex) is not a function" },

	{ &python, "", "3.10", "^ *match .*:\n.*\nSyntaxError|unsupported operand type\\(s\\) for \\|: '(type|types\\.)" },
	{ &python, "", "3.12", "SyntaxError: f-string(: unmatched|: expecting '\\}'|: unterminated| expression part)|"
		"^ *(type \\w+.* = |def \\w+\\[|class \\w+\\[).*\n.*\nSyntaxError|"
		"(module '\\w+' has no attribute|cannot import name) '(batched|pairwise|UTC|StrEnum|Self|"
		"override|TaskGroup)'" },
	{ &python, "", "3.14", "SyntaxError: multiple exception types must be parenthesized" },
};

static const char *first_error(struct arena *a, const char *output, const char *otherwise)
{
	const char *error = regex_match(a, FIRST_ERROR, output);
	return error ? error : otherwise;
}

int version_check(const struct grading *g, struct intake *in, const json_t *build, const char *log, const char *output,
	struct err *e)
{
	struct arena *a = &in->arena;
	const char *error = build ? first_error(a, output, output) : output;
	for (const struct difference *d = differences; d < differences + ARRAY_LEN(differences); d++) {
		const char *line = regex_match(a, arena_printf(a, "^.*(%s).*", d->error), error);
		const char *options = d->tool->options;
		char said[BUILD_OUTPUT_MAX];
		if (!line || (options && !build))
			continue;
		if (lab_build_script(g, a, in->root, d->tool->version_script, build, log, said, e) < 0)
			return -1;
		const char *version = regex_match(a, "[0-9][0-9.]*|$", said);
		if (strverscmp(version, d->from) < 0 || strverscmp(version, d->below) >= 0)
			continue;
		int rc = !options ? 0 :
			lab_build_script(g, a, in->root, arena_printf(a, BUILD_WITH_OPTIONS, options), build, log, said, e);
		if (rc < 0)
			return -1;
		const char *message = regex_match(a, "\\S*[Ee]rror[:[].*|\\S+:[0-9].*rror:.*", error);
		if (rc == 0)
			return err_set(e, MISSING_TOOL "a correction, or another version of %s than %s (%s)", d->tool->name,
				version, message ? message : regex_match(a, "\\S.*", line));
		error = first_error(a, lab_build_log_head(a, log), error);
	}
	return 0;
}
