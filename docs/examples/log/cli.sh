scripts/client append "hello"
scripts/client read 0 --json

scripts/client tail --state position
