<?php
require "Predis/Autoloader.php"; // or Composer's vendor/autoload.php
Predis\Autoloader::register();

$sentinels = ["tcp://127.0.0.1:6500", "tcp://127.0.0.1:6501", "tcp://127.0.0.1:6502"];
$log = new Predis\Client($sentinels, ["replication" => "sentinel", "service" => "quorumlog"]);
$first = $log->executeRaw(["APPEND", "hello"], $isError);
