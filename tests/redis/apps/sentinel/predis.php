<?php
// SPDX-License-Identifier: GPL-2.0
// predis.php SERVICE PORT: each iteration is a web request that reads first, as a session does.
require "Predis/autoload.php";
for (;; usleep(50000)) {
	try {
		$client = new Predis\Client(array_map(fn($n) => "tcp://127.0.0.$n:$argv[2]", [1, 2, 3]),
			["replication" => "sentinel", "service" => $argv[1]]);
		$client->get("n");
		$client->incr("n");
		echo "ok ", $client->info("server")["Server"]["process_id"], "\n";
	} catch (Exception $error) {
		echo "error ", $error->getMessage(), "\n";
	}
}
