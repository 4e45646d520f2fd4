spring:
  application:
    name: mailer
quorumlog:
  queues:
    mail:
      attempts: 10
      rate: 10
      order-by: account
    exports:
      tracked: true
      keep-results: 1h
  recurring:
    digest:
      queue: mail
      cron: 0 9 * * MON-FRI
      zone: Europe/Berlin
      fields:
        job-type: digest
        account: staff
        data: '["ada", "bob"]'
