jdk:
  - openjdk25
# JitPack's own Maven is too old for this build.
install:
  - ./mvnw -B install -Dmaven.test.skip=true
