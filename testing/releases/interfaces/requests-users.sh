# shellcheck shell=bash disable=SC2034,SC2154
# Users, which came with d6dcdb08. The script `record` sources this file last, because afterwards every request
# needs a login.
sql "CREATE USER admin PASSWORD 'first-password'"
headers=("Authorization: Basic $(printf admin:first-password | base64)")
sql "CREATE USER ann PASSWORD 'second-password'; ALTER USER ann PASSWORD 'third-password'; CREATE ROLE readers;
    GRANT READ ON TABLE cpu TO readers; GRANT readers TO ann; GRANT READ, WRITE ON DATABASE public TO ann;
    REVOKE WRITE ON DATABASE public FROM ann; SHOW GRANTS FOR ann"
fields sql "CREATE TOKEN script FOR admin TTL '90d'"
keep token "$cell/0"
fields sql 'SHOW USERS; SHOW TOKENS'
headers=()
http 4000 POST /api/v2/write 'mem used=1 1' 'Authorization: Token {{token}}'
http 4000 POST '/write?u=admin&p=first-password' 'mem used=1 1'
soon http 3002 GET /admin/login '' 'Authorization: Bearer {{token}}'
refused sql 'SELECT 1'
refused http 3002 GET /admin/procedures
refused sql 'DROP TABLE cpu' "Authorization: Basic $(printf ann:third-password | base64)"
environment=(TERRANE_USER=admin TERRANE_PASSWORD=first-password)
fields cli user list "${front[@]}"
environment=('TERRANE_TOKEN={{token}}')
fields cli user drop ann "${front[@]}"
environment=()
sql 'DROP TOKEN script FOR admin' 'Authorization: Bearer {{token}}'
