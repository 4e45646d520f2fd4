export QUORUMLOG_TLS_CA=ca.crt QUORUMLOG_USER=app
scripts/client append "hello"

export REDISCLI_AUTH="$QUORUMLOG_PASSWORD"
redis-cli --tls --cacert ca.crt --user app -p 6500 READ 0 COUNT 10
