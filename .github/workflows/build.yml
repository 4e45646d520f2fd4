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
      - uses: actions/checkout@v7
        with:
          # The compatibility tests build the released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Put the wrapper's Maven on the path
        run: ./mvnw --version --batch-mode | sed -n 's,^Maven home. \(.*\),\1/bin,p' >>"$GITHUB_PATH"
      - run: mvn -B verify -Plint
      - run: mvn -B verify

  libraries:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    strategy:
      matrix:
        python: ['3.10', '3.15']
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - working-directory: client/python
        run: |
          python -m pip install . redis==7.4.0
          python -m unittest discover --buffer tests
      - working-directory: client/javascript
        run: |
          npm ci --ignore-scripts
          npm test

  all:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The tests use Debian 12's packages. They mount loop devices and create network namespaces, and need a /tmp on ext4.
    container:
      image: debian:12
      options: --init --privileged --volume /dev:/dev --volume /tmp:/tmp
    steps:
      - name: Install Git
        run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates curl git unzip
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Put the wrapper's Maven on the path
        run: ./mvnw --version --batch-mode | sed -n 's,^Maven home. \(.*\),\1/bin,p' >>"$GITHUB_PATH"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-go@v7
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
    needs: [verify, libraries, all]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Put the wrapper's Maven on the path
        run: ./mvnw --version --batch-mode | sed -n 's,^Maven home. \(.*\),\1/bin,p' >>"$GITHUB_PATH"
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
      - uses: docker/setup-qemu-action@v4
        with:
          platforms: arm64
      - uses: docker/setup-buildx-action@v4
      # The builder keeps their layers, so the next step publishes what this one has started.
      - name: Start the images for both platforms
        run: |
          for platform in linux/amd64 linux/arm64; do
            docker buildx build --platform "$platform" --load --tag quorumlog-candidate .
            docker buildx build --platform "$platform" --load --tag quorumlog-candidate-client --target console .
            DOCKER_DEFAULT_PLATFORM=$platform .ci/start-images quorumlog-candidate quorumlog-candidate-client
          done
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
