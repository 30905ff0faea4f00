# SPDX-License-Identifier: GPL-2.0
# Sidekiq for ../applications: ruby with_sidekiq.rb produce|work|check
require "sidekiq"
require "sidekiq/api"

def report(line)
  File.write(ENV.fetch("PROGRESS"), "#{line}\n", mode: "a")
end

class Job
  include Sidekiq::Worker

  def perform(number)
    report("done #{number}")
  end
end

def produce(number)
  Job.perform_async(number)
  report("sent #{number}")
rescue Redis::BaseConnectionError
  sleep 0.1
  retry
end

if Sidekiq.server?
  Sidekiq.logger.level = Logger::WARN
elsif ARGV[0] == "produce"
  $stdin.each_line { |line| produce(Integer(line)) }
elsif ARGV[0] == "work"
  exec "sidekiq", "--concurrency", "4", "--require", File.expand_path(__FILE__)
else
  sleep 0.2 until Sidekiq::Stats.new.processed >= Integer(ENV.fetch("JOBS"))
  stats = Sidekiq::Stats.new
  abort "failed or unfinished jobs: #{stats.inspect}" unless stats.failed.zero? && stats.enqueued.zero?
end
