keytool -importcert -noprompt -file ca.crt -keystore ca.p12 -storepass changeit
