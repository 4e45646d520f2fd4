name: Build

on:
  push:
  pull_request:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          # The compatibility tests build the released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -B verify -Plint
      - run: mvn -B verify

  all:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The tests use Debian 12's packages. They mount loop devices and create network namespaces, and need a /tmp on ext4.
    container:
      image: debian:12
      options: --init --privileged --volume /dev:/dev --volume /tmp:/tmp
    steps:
      - name: Install Git, Maven and JDK 17
        run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates curl git maven openjdk-17-jdk-headless unzip
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/setup-go@v6
        with:
          go-version: '1.26'
          cache: false
      - name: Download the libraries of the job application in Go
        run: cp -r docs/examples/jobs/go /opt/go-jobs && cd /opt/go-jobs && go mod tidy
      - run: .ci/run --all
        env:
          GO_JOBS_MODULE: /opt/go-jobs

  publish:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [verify, all]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Build the release, and compare its version with the tag
        run: |
          scripts/release target/release
          if [ ! -f "target/release/quorumlog-${GITHUB_REF_NAME#v}.tar.gz" ]; then
            echo "::error::the tag $GITHUB_REF_NAME is not the version in pom.xml"
            exit 1
          fi
      - name: Add the job libraries for Python and JavaScript
        working-directory: target/release
        run: |
          python3 -m pip wheel --no-deps ../../client/python
          npm pack --ignore-scripts ../../client/javascript
          sha256sum quorumlog-*.whl quorumlog-*.tgz >>SHA256SUMS
      - uses: docker/setup-qemu-action@v3
        with:
          platforms: arm64
      - uses: docker/setup-buildx-action@v3
      - name: Publish the images of the node and the CLI
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          version=${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx build --platform linux/amd64,linux/arm64 --push --tag "$image:$version" .
          docker buildx build --platform linux/amd64,linux/arm64 --push --tag "$image-client:$version" --target console .
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes target/release/*
