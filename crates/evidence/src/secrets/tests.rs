use super::*;

/// In each case, `SECRET` stands for the value that must be masked.
#[test]
fn a_secret_is_masked_and_the_rest_is_kept() {
    for (template, secret) in [
        ("DB_PASSWORD=SECRET DB_HOST=db", "hunter2"),
        ("PGPASSWORD=SECRET psql", "$ecr3t!"),
        (r"DB\_PASS=SECRET", "hunter2"),
        ("ssl.key.password = SECRET", "changeit"),
        ("  password: SECRET", "swordfish"),
        ("+  stripeKey: 'SECRET'", "sk live one"),
        ("login failed, password: SECRET", "hunter2"),
        (r#"{"client_secret": "SECRET", "id": 7}"#, r#"a\"b c"#),
        (r#"{"body":"{\"apiKey\":\"SECRET\",\"id\":7}"}"#, "abc"),
        (r#"required username="a" password="SECRET";"#, "hunter22"),
        (r#"[{"name":"DB_PASSWORD","value":"SECRET"},{"name":"PORT","value":"80"}]"#, "swordfish"),
        ("- name: API_TOKEN\n  value: SECRET\n- name: MODE\n  value: fast", "swordfish"),
        (r"- name: API_TOKEN\n  value: SECRET\n- name: MODE", "swordfish"),
        (r#"{"name":"DB_PASSWORD","value":"SECRET"#, "swordf…"),
        ("GET /login?user=ada&access_token=SECRET&page=2", "abc"),
        ("GET /maps?key=SECRET", "AIzaSyD4k29fjQp01xZ7"),
        ("mysql --password SECRET --host db", "swordfish"),
        ("cannot reach postgres://app:SECRET@db:5432/orders", "p@ss"),
        ("DB_PASSWORD=SECRET DB_HOST=db", "k(9xQ2)"),
        ("DB_PASSWORD=SECRET DB_HOST=db", "horse(9xQ2"),
        ("  password: SECRET", "horse[9]xQ2"),
        ("postgres://app:SECRET@db/orders", "a/9x,Q2"),
        ("amqp://app:SECRET@queue", "/9xQ2"),
        (r#"{"password"=>"SECRET", "user"=>"ada"}"#, "swordfish"),
        (":password => 'SECRET'", "swordfish"),
        ("[password] => SECRET", "swordfish"),
        ("user[password]=SECRET&page=2", "swordfish"),
        (r#"password := "SECRET""#, "swordfish"),
        ("<user>ada</user><password>SECRET</password>", "sword fish"),
        (r#"<wsse:Password Type="text"> SECRET </wsse:Password>"#, "swordfish"),
        ("<password><![CDATA[SECRET]]></password>", "a<b>c"),
        ("<name>db.password</name><value>SECRET</value>", "swordfish"),
        (r"\<password\>SECRET\</password\>", "swordfish"),
        ("<password>SECRET", "swordf…"),
        ("Server=db;Uid=app;Pwd=SECRET;Port=1", "swordfish"),
        ("UID=app;PWD={SECRET};", "sword;fish"),
        ("redis://:SECRET@cache", "swordfish"),
        ("https://SECRET@git.example/shop.git", "f3a9c1d07be24c58a1"),
        ("sent Authorization: Basic SECRET to the proxy", "YWRhOnB3"),
        ("sent Bearer SECRET to the proxy", "0123456789abcdef01"),
        ("pushed with SECRET", "ghp_0123456789abcdefABCD"),
        ("-----BEGIN EC PRIVATE KEY-----SECRET-----END EC PRIVATE KEY----- ok", "\nMHcCAQ\n"),
    ] {
        let expected = template.replace("SECRET", MASK);
        assert_eq!(mask(&template.replace("SECRET", secret)), expected);
        assert_eq!(Masker::default().classify(&expected.replace("BEGIN", "")), None, "{expected}");
    }
}

#[test]
fn text_without_a_secret_is_unchanged() {
    for text in [
        "invalid token: expired",
        "failed to read secret: permission denied",
        "ssl.key.password = null",
        "ssl.keystore.password = [hidden]",
        "password= user=ada",
        "delegation.token.expiry.time.ms = 86400000",
        "Authorization: Bearer $TOKEN",
        "password: ${DB_PASSWORD}",
        "token = read_token(path)",
        r#"connect(password=os.environ["DB"], token=read())"#,
        "tokens.map(token => token.id)",
        "usage: login <password> [host], or db://<user>:<password>@host",
        "<credentials><user>ada</user><password/></credentials>",
        "http://registry:4873/@shop/cart http://[::1]/@ada file://C:/mail/ada@shop",
        r"PWD=C:\app",
        "if token == expected",
        "PLAINTEXT://broker:9092,1@controller:9093",
        "ssh://git@example.com/shop.git",
        "secretName: db-login",
        "partition_key=42 cacheKey=user-7 key=orders tokens=512 bypass=yes PWD=/srv",
        r#"{"name":"DB_PASSWORD","valueFrom":{"secretKeyRef":{"name":"db","key":"password"}}}"#,
        "größe: 5 → schlüssel=ä",
    ] {
        assert_eq!(mask(text), text);
    }
}

#[test]
fn a_name_announces_the_value_on_a_later_line() {
    let lines = [
        ("env[0].name: DB_PASSWORD", "env[0].name: DB_PASSWORD"),
        ("env[0].value: swordfish", "env[0].value: [masked]"),
        ("env[1].value: fast", "env[1].value: fast"),
        ("-----BEGIN PRIVATE KEY-----", "-----BEGIN PRIVATE KEY-----"),
        ("MHcCAQ", "[masked]"),
        ("-----END PRIVATE KEY-----", "-----END PRIVATE KEY-----"),
        ("done", "done"),
    ];
    let mut masker = Masker::default();
    for (line, expected) in lines {
        assert_eq!(masker.mask(line), expected);
    }
}

#[test]
fn each_kind_is_named() {
    for (line, expected) in [
        (r#"{"client_secret": "s3cr3t"}"#, "a password or key"),
        ("postgres://app:hunter22@db/orders", "a password in a URL"),
        ("Authorization: Bearer 0123456789abcdef01", "an access token"),
        ("-----BEGIN EC PRIVATE KEY-----", "a private key"),
    ] {
        assert_eq!(Masker::default().classify(line).map(SecretKind::describe), Some(expected));
    }
}
