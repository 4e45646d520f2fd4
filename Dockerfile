# Build: a runnable jar. It is the same for every platform, so Maven never runs under emulation.
FROM --platform=${BUILDPLATFORM:-linux} maven:3.10-eclipse-temurin-25 AS build
WORKDIR /build
# The poms alone first: what they need is downloaded once, and not again for each change of a source.
COPY pom.xml ./
COPY .mvn .mvn
COPY LICENSE LICENSE
COPY daemon/dist/licenses daemon/dist/licenses
COPY codec/pom.xml codec/
COPY codec/seeds/pom.xml codec/seeds/
COPY codec/tls/pom.xml codec/tls/
COPY client/java/pom.xml client/java/
COPY client/console/pom.xml client/console/
COPY client/cli/pom.xml client/cli/
COPY client/testing/fake-node/pom.xml client/testing/fake-node/
COPY client/testing/postgres/pom.xml client/testing/postgres/
COPY client/junit/pom.xml client/junit/
COPY client/jobs/pom.xml client/jobs/
COPY client/spring-boot-starter/pom.xml client/spring-boot-starter/
COPY client/processes/pom.xml client/processes/
COPY daemon/pom.xml daemon/
COPY daemon/dist/pom.xml daemon/dist/
COPY bench/pom.xml bench/
RUN mvn -B -q package -Dmaven.test.skip=true -Dexec.skip -pl daemon -am
COPY codec/src/main codec/src/main
COPY codec/tls/src/main codec/tls/src/main
COPY daemon/src/main daemon/src/main
# The build runs a node for a moment, to list the classes that it loads. Without that list, an image only starts more slowly.
COPY daemon/src/build daemon/src/build
COPY scripts/common.sh scripts/class-archive.sh scripts/run-java scripts/node scripts/client scripts/
RUN chmod 755 scripts/* && mvn -B -q package -Dmaven.test.skip=true -pl daemon -am && touch daemon/target/loaded-classes.txt
# What containers run as it is. A source archive may have been unpacked without file modes.
COPY scripts/run-java daemon/src/main/docker/healthcheck programs/
RUN chmod 755 programs/*

# The CLI, with its web console, is an image of its own: a node needs none of it.
FROM build AS build-console
COPY client/java/src/main client/java/src/main
COPY client/processes/src/main client/processes/src/main
COPY client/jobs/src/main client/jobs/src/main
COPY client/console/src/main client/console/src/main
COPY client/cli/src/main client/cli/src/main
RUN mvn -B -q package -Dmaven.test.skip=true -pl client/cli -am && touch client/cli/target/loaded-classes.txt

FROM eclipse-temurin:25-jre AS console
COPY --from=build-console /build/programs/run-java /build/client/cli/target/quorumlog-client.jar \
    /build/client/cli/target/loaded-classes.txt /opt/quorumlog/
RUN java -XX:+UseSerialGC -Xshare:dump -XX:SharedClassListFile=/opt/quorumlog/loaded-classes.txt \
    -XX:SharedArchiveFile=/opt/quorumlog/classes.jsa -cp /opt/quorumlog/quorumlog-client.jar >/dev/null
USER 10001
# Options of the client come first, then `web` and its own: docker-compose.yml has an example.
ENTRYPOINT ["/opt/quorumlog/run-java", "java", \
    "-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:-CreateCoredumpOnCrash", "-Xshare:auto", \
    "-XX:SharedArchiveFile=/opt/quorumlog/classes.jsa", "-Xlog:cds=off", \
    "--sun-misc-unsafe-memory-access=allow", "-XX:TieredStopAtLevel=1", "-Xms16m", "-Xmx256m", \
    "-Dfile.encoding=UTF-8", "-jar", "/opt/quorumlog/quorumlog-client.jar"]
CMD ["web", "--host", "0.0.0.0"]

FROM eclipse-temurin:25-jre
# The user owns the directory, and so a named volume that is first mounted there.
RUN useradd --system --uid 10001 --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin \
        quorumlog \
    && mkdir -m 750 /data \
    && chown quorumlog:quorumlog /data
COPY --from=build /build/programs /build/daemon/target/quorumlog-daemon.jar /build/daemon/target/loaded-classes.txt /opt/quorumlog/
# A class archive shortens the start, and fits only the Java that has written it.
RUN java -XX:+UseSerialGC -Xshare:dump -XX:SharedClassListFile=/opt/quorumlog/loaded-classes.txt \
    -XX:SharedArchiveFile=/opt/quorumlog/classes.jsa -cp /opt/quorumlog/quorumlog-daemon.jar >/dev/null
USER quorumlog
WORKDIR /data
VOLUME /data
ENV QUORUMLOG_BIND=0.0.0.0 QUORUMLOG_DATA_DIR=/data QUORUMLOG_HTTP=7500
# It asks the node itself. One that recovers a long log has its time, should it answer at its client port only.
HEALTHCHECK --interval=5s --timeout=2s --start-period=120s --retries=3 CMD ["/opt/quorumlog/healthcheck"]
# run-java becomes Java, which so is process 1: it gets the signal of `docker stop`. Further options: JDK_JAVA_OPTIONS.
ENTRYPOINT ["/opt/quorumlog/run-java", "java", \
    "-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:-CreateCoredumpOnCrash", "-Xshare:auto", \
    "-XX:SharedArchiveFile=/opt/quorumlog/classes.jsa", "-Xlog:cds=off", \
    "--sun-misc-unsafe-memory-access=allow", "-Xms16m", "-XX:MinRAMPercentage=31.25", "-XX:MaxRAMPercentage=31.25", \
    "-XX:ErgoHeapSizeLimit=192m", "-XX:MaxDirectMemorySize=288m", \
    "-XX:ReservedCodeCacheSize=24m", "-Xss512k", "-XX:TrimNativeHeapInterval=10000", \
    "-XX:PerMethodTrapLimit=0", "-XX:TypeProfileLevel=0", \
    "-XX:InlineSmallCode=1000", "-XX:FreqInlineSize=150", \
    "-Dfile.encoding=UTF-8", "-XX:ErrorFile=/data/hs_err_pid%p.log", "-jar", "/opt/quorumlog/quorumlog-daemon.jar"]
