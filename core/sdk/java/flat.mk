# `make -f java.mk` builds every lab in Java: LAB/*.java and the SDK become bin/java/LAB/. dlab runs it before testing.
JAVAC ?= javac
# The -J options make the compiler start faster. Inline string concatenation does the same for the node.
JAVACFLAGS ?= -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 -XDstringConcat=inline -encoding UTF-8 -g -Xlint

LABS := $(patsubst %/Main.java,%,$(wildcard */Main.java))

all: $(LABS:%=bin/java/%/Main.class)

.SECONDEXPANSION:
bin/java/%/Main.class: %/Main.java $$(wildcard $$*/*.java) $(wildcard *.java)
	@rm -rf $(@D) && mkdir -p $(@D)
	$(JAVAC) $(JAVACFLAGS) -d $(@D) $^

clean:
	rm -rf bin/java

.PHONY: all clean
.DELETE_ON_ERROR:
