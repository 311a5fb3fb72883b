#include "source_traps.h"

#include "explanation.h"

#define NAME "[A-Za-z_][A-Za-z_0-9]*"
#define PATH "[A-Za-z_][A-Za-z_0-9.]*"
#define START "^[ \t]*"
#define EQUALS " *[!=]==? *"
#define END " *[);&|?]"
#define ARGUMENTS "\\([^()]*(\\([^()]*\\)[^()]*)*\\)"

#define C_STRING "(char) \\*(" NAME ") = (dlab_string\\(|dlab_format\\(|m(sg)?->(src|type);)"
#define C_MESSAGE "(dlab_msg) \\*(" NAME ")"
#define C_EQUALS "== and != compare the addresses of strings, not their text. Use strcmp"
#define JAVA_STRING "\\.(src|dest|type|asString)\\(\\)"
#define JAVA_EQUALS "== and != compare the identity of Java's strings, not their text. Use equals"
#define JS_ARRAY "(const|let|var) (" NAME ") = \\[.*\\];?$"
#define JS_COLLECTION "(const|let|var) (" NAME ") = new (Set|Map)\\("
#define REAL_CLOCK(now) "this reads the machine's clock, which does not follow simulated time. Use " now
#define BEFORE_INIT "main runs before init arrives, so the node's name and the list of nodes are still empty here. " \
	"Read them in a handler"
#define DISCARDED "this call returns a new value and changes nothing. Assign its result"
#define ALWAYS_TRUE "the string after the \"or\" is not compared, so this condition is always true"

/* Most rows have no remedy. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

const struct source_trap source_traps[] = {
	{ ".c", C_STRING, "[( ]@" EQUALS "(@" END "|" NAME "(\\[|->|\\.)|dlab_)|(]|(->|\\.)" NAME ")" EQUALS "@" END,
		C_EQUALS, TRAP_ALWAYS, SLIP_OF_REPEATS },
	{ ".c", C_MESSAGE, "[( ]@->(src|type)" EQUALS "[a-z]|" EQUALS "@->(src|type)" END, C_EQUALS, TRAP_ALWAYS, NULL },
	{ ".c", NULL, "[a-z)]" EQUALS "dlab_(node_id|string)" ARGUMENTS END "|[( ]dlab_(node_id|string)" ARGUMENTS EQUALS
		"[a-z]", C_EQUALS, TRAP_ALWAYS, NULL },
	{ ".c", "^(int) (main)\\(", "dlab_node_(id|count)\\(", BEFORE_INIT, TRAP_ALWAYS, SLIP_OF_IDENTIFIER },

	{ ".go", NULL, START "(" NAME ") := (\\1 [-+] |append\\(\\1,)",
		":= makes a new variable, so the outer one with this name does not change. Use =", TRAP_ALWAYS,
		SLIP_OF_IDENTIFIER },
	{ ".go", "^(func) \\((" NAME ") " NAME "\\) " NAME "\\([^()]*\\) \\{", START "@\\." NAME "(\\+\\+|--| [-+]?= )",
		"this method has a value receiver, so it changes only a copy of the struct. Use a pointer receiver",
		TRAP_ALWAYS, SLIP_OF_IDENTIFIER },
	{ ".go", "^(func) (main)\\(", "^\t(" PATH " :?= |for ).*\\bn(ode)?\\.IDs?\\b[^}]*$", BEFORE_INIT, TRAP_ALWAYS,
		SLIP_OF_IDENTIFIER },
	{ ".go", NULL, "for _, " NAME " := range n(ode)?\\.IDs", "before Go 1.22, the callbacks of this loop share its "
		"variable, and see only its last value. Copy it first, as in peer := peer", TRAP_WITH_SYMPTOM, SLIP_OF_LOOP,
		"\\b(" NAME ") := \\1\\b" },
	{ ".go", NULL, "time\\.(AfterFunc|After|NewTicker|NewTimer|Tick)\\(",
		"this timer waits in real time, which a simulated run does not wait for. Use n.Timer", TRAP_AFTER_WAIT, NULL },
	{ ".go", NULL, "time\\.Since\\(|time\\.Now\\(\\)\\.(Sub|After|Before)\\(", REAL_CLOCK("n.Now()"), TRAP_AFTER_WAIT,
		NULL },

	{ ".java", NULL, "(" JAVA_STRING "|node\\.id\\(\\))" EQUALS "(\"|[a-mo-zA-Z]|n[^u])", JAVA_EQUALS, TRAP_ALWAYS,
		NULL },
	{ ".java", NULL, "[a-zA-Z\")]" EQUALS "([a-zA-Z.]+" JAVA_STRING "|node\\.id\\(\\))" END, JAVA_EQUALS, TRAP_ALWAYS,
		NULL },
	{ ".java", "\\b(String) (" NAME ") *[=:,;)]", "@" EQUALS "(@" END "|\")", JAVA_EQUALS, TRAP_ALWAYS,
		SLIP_OF_REPEATS },
	{ ".java", "\\b(Long|Integer) (" NAME ") *[=:,;)]", "[(&|] ?@" EQUALS "@" END,
		"== and != compare the identity of boxed numbers, which differs outside -128 to 127. Use equals", TRAP_ALWAYS,
		SLIP_OF_REPEATS },
	{ ".java", "\\b(String) (" NAME ") *[=:,;)]", START "@\\.(concat|replace|trim|substring)" ARGUMENTS ";", DISCARDED,
		TRAP_ALWAYS, SLIP_OF_IDENTIFIER },
	{ ".java", NULL, START "(" PATH ") = \\1\\+\\+;", "x = x++ assigns the old value, so x does not change. Write x++",
		TRAP_ALWAYS, SLIP_OF_IDENTIFIER },
	{ ".java", NULL, "\\.split\\(\"[.|]\"[,)]", "split takes a regular expression, in which this character is special. "
		"Use Pattern.quote", TRAP_ALWAYS, NULL },
	{ ".java", NULL, "System\\.(currentTimeMillis|nanoTime)\\(", REAL_CLOCK("node.now()"), TRAP_AFTER_WAIT, NULL },

	{ ".js", JS_ARRAY, "(if|while|return) .*[^ ] in @" END,
		"`in` tests the indices of an array, not its items. Use includes, or a Set", TRAP_ALWAYS, SLIP_OF_REPEATS },
	{ ".js", JS_COLLECTION, " in @" END "|@\\.length\\b|Object\\.(keys|values|entries)\\(@\\)",
		"the items of a Set or Map are not its properties. Use has, size or for...of", TRAP_ALWAYS, SLIP_OF_REPEATS },
	{ ".js", NULL, "for \\((const|let|var) " NAME " in .*(ids|peers|neighbou?rs)\\)",
		"for...in gives the indices of an array. Use for...of", TRAP_WITH_SYMPTOM, SLIP_OF_DESTINATION },
	{ ".js", NULL, "for \\(var ", "all iterations share a variable that is declared with var. Use const or let",
		TRAP_WITH_SYMPTOM, SLIP_OF_LOOP },
	{ ".js", NULL, "\\.fill\\((\\[|\\{|new )", "fill puts one and the same object into every slot. Use Array.from",
		TRAP_ALWAYS, NULL },
	{ ".js", NULL, "if \\(!?" PATH "\\.indexOf" ARGUMENTS "\\)", "indexOf gives -1 for a missing item, which counts as "
		"true, and 0 for the first. Use includes", TRAP_ALWAYS, SLIP_OF_REPEATS },
	{ ".js", NULL, "\\.map\\(parseInt\\)", "map passes the index as parseInt's radix. Use Number", TRAP_ALWAYS, NULL },
	{ ".js", NULL, START PATH "\\.(concat|slice)" ARGUMENTS ";", DISCARDED, TRAP_ALWAYS, NULL },
	{ ".js", NULL, "if \\(.*== \"[^\"]*\" \\|\\| \"[^\"]+\"\\)", ALWAYS_TRUE, TRAP_ALWAYS, NULL },

	{ ".py", NULL, "^ +(sorted|" PATH "\\.(union|difference|intersection))" ARGUMENTS "$", DISCARDED, TRAP_ALWAYS,
		NULL },
	{ ".py", NULL, "if .*== \"[^\"]*\" or \"[^\"]+\":", ALWAYS_TRUE, TRAP_ALWAYS, NULL },
	{ ".py", NULL, "time\\.(time|monotonic)\\(\\) *[-+<>]|[<>]=? *time\\.(time|monotonic)\\(", REAL_CLOCK("node.now()"),
		TRAP_AFTER_WAIT, NULL },

	{ ".rs", NULL, "(\\.list\\(\\).*\\| *" NAME "|body(\\[[^]]*])+)\\.to_string\\(\\)",
		"to_string gives JSON, with its quotes. Use text()", TRAP_WITH_SYMPTOM, SLIP_OF_DESTINATION },
	{ ".rs", NULL, "\\.dedup\\(\\)", "dedup removes only adjacent repeats. Is the vector sorted at this point?",
		TRAP_WITH_SYMPTOM, "no duplication", "\\.sort" },
	{ ".rs", NULL, START PATH "\\.clone\\(\\)\\.(push|insert|remove|extend|clear)\\(",
		"this changes a clone, which is then dropped", TRAP_ALWAYS, SLIP_OF_REPEATS },
	{ ".rs", NULL, "\\.elapsed\\(\\)", REAL_CLOCK("node.now()"), TRAP_AFTER_WAIT, NULL },
	{ NULL, NULL, NULL, NULL, TRAP_ALWAYS, NULL },
};
