quorumlog:
  queues:
    mail:
      attempts: 10
      rate: 10
  recurring:
    digest:
      queue: mail
      cron: 0 9 * * MON-FRI
      zone: Europe/Berlin
      fields:
        data: '{"to": "staff", "subject": "Digest"}'
