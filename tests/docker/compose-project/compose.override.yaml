services:
  leader:
    environment:
      GREETING: costs $$5, ${WORD}
