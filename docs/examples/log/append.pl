use Redis;

my @sentinels = ("127.0.0.1:6500", "127.0.0.1:6501", "127.0.0.1:6502");
my $log = Redis->new(sentinels => \@sentinels, service => "quorumlog", name => "my-program", reconnect => 5);
my ($first) = $log->__std_cmd("APPEND", "hello");
