//! Stack frames and deployed revisions.

mod traces;

use evidence::query::code::{find_frame, find_revision};
use evidence::telemetry::FieldRole;

#[test]
fn a_frame_gives_its_file_and_line() {
    for (text, path, line, linked) in [
        (
            "    at async save (/srv/v1.3.0/a.js:45:16)",
            "/srv/v1.3.0/a.js",
            45,
            "/srv/v1.3.0/a.js:45",
        ),
        ("    at file:///app/a.mjs:3:9", "/app/a.mjs", 3, "file:///app/a.mjs:3"),
        ("\tat app//com.shop.Cart$1.add(Cart.java:12)", "com/shop/Cart.java", 12, "Cart.java:12"),
        ("  File \"/app/é.py\", line 7, in add", "/app/é.py", 7, "/app/é.py\", line 7"),
        ("\t/build/cart/add.go:31 +0x1d", "/build/cart/add.go", 31, "/build/cart/add.go:31"),
        ("panicked at ./src/main.rs:4:5:", "src/main.rs", 4, "./src/main.rs:4"),
        ("app/cart.rb:9:in `add'", "app/cart.rb", 9, "app/cart.rb:9"),
        (r"   at A.B() in C:\src\A.cs:line 20", "/src/A.cs", 20, r"C:\src\A.cs:line 20"),
        ("#0 /var/www/cart.php(15): add()", "/var/www/cart.php", 15, "/var/www/cart.php(15"),
    ] {
        let frame = find_frame(text).unwrap();
        assert_eq!((frame.path.as_str(), frame.line, &text[frame.span]), (path, line, linked));
    }
}

#[test]
fn addresses_and_dependencies_are_not_frames() {
    for text in [
        "could not reach db.internal:5432 or 10.0.0.1:80",
        "at https://cdn.example/app.js:1:20",
        "    at /srv/node_modules/pg-pool/index.js:45:11",
        "\tat java.base/java.lang.Thread.run(Thread.java:833)",
        "see index.js",
    ] {
        assert_eq!(find_frame(text), None, "{text}");
    }
}

#[test]
fn a_hash_is_preferred_to_a_version() {
    let find = |labels: &[(&str, &str)]| find_revision("cart", labels);
    assert_eq!(find(&[("version", "1.3"), ("revision", "3e100a0c80")]).unwrap(), "3e100a0c80");
    assert_eq!(find(&[("ecs.version", "8.0"), ("service.version", "1.3")]).unwrap(), "cart@1.3");
    assert_eq!(find(&[("image", "registry:5000/cart:v2@sha256:ab")]).unwrap(), "cart@v2");
    assert_eq!(find(&[("goversion", "go1.22"), ("revision", "unknown")]), None);
    assert_eq!(find(&[("version", "1 --all")]), None);
}

#[test]
fn an_image_that_is_pinned_by_digest_has_its_tag_in_the_spec() {
    let digest = ("image", "sha256:ac0e4fe3e6b0716b");
    let spec = ("image_spec", "registry.example/cart:sha-abcdefa@sha256:e9fb216ace49dfa4");
    assert_eq!(find_revision("cart", &[digest, spec]).unwrap(), "cart@sha-abcdefa");
    assert_eq!(find_revision("cart", &[digest]), None);
}

#[test]
fn names_match_regardless_of_case_and_separators_where_that_is_safe() {
    for (role, name, is_match) in [
        (FieldRole::StackTrace, "Exception", true),
        (FieldRole::StackTrace, "StackTrace", true),
        (FieldRole::StackTrace, "exception_stacktrace", true),
        (FieldRole::StackTrace, "log.attributes.exception@stacktrace", true),
        (FieldRole::Origin, "resource.attributes.k8s@pod@name", true),
        (FieldRole::Origin, "PodName", true),
        (FieldRole::Pod, "resource.attributes.k8s@pod@name", true),
        (FieldRole::Service, "resource.attributes.service@name", true),
        (FieldRole::Version, "resource.attributes.service@version", true),
        (FieldRole::Version, "AppVersion", true),
        (FieldRole::Version, "@version", false),
        (FieldRole::Version, "_version", false),
        (FieldRole::Origin, "Host", false),
        (FieldRole::StackTrace, "x", false),
    ] {
        assert_eq!(role.rank(name).is_some(), is_match, "{name}");
    }
    let fields = [("resource.attributes.service@version", "1.2.0")];
    assert_eq!(find_revision("orders", &fields).unwrap(), "orders@1.2.0");
}
