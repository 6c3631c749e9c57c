//! Parsing of database and bucket URLs. Nothing here opens a connection.

use store::{Location, S3Config};

#[test]
fn a_location_does_not_show_its_password() {
    for url in [
        "postgres://ada:hunter2@127.0.0.1:6543/ops?sslmode=require",
        "postgresql://127.0.0.1:6543/ops?password=hunter2",
    ] {
        let location = Location::postgres(url).unwrap();
        assert_eq!(location.to_string(), "postgres://127.0.0.1:6543/ops");
        assert!(!format!("{location:?}").contains("hunter2"));
    }
}

#[test]
fn a_bad_database_url_is_refused_without_its_password() {
    for (url, cause) in [
        ("mysql://ada:hunter2@localhost/ops", "must start with"),
        ("postgres://ada:hunter2/x@localhost/ops", "percent-encode"),
        ("postgres://ada:12/hunter2@localhost/ops", "percent-encode"),
        ("postgres://ada:12?hunter2@localhost/ops", "percent-encode"),
        ("postgres://localhost/ops?password=a&hunter2", "parameter 2"),
        ("postgres://ada:hunter2@localhost/ops?ssl_mode=require", "parameter 1"),
        ("postgres://ada:hunter2@localhost/ops?sslmode=always", "always"),
    ] {
        let error = format!("{:?}", Location::postgres(url).unwrap_err());
        assert!(error.contains(cause) && !error.contains("hunter2"), "{url}: {error}");
    }
}

fn look_up(name: &str) -> Option<String> {
    let is_endpoint = name.contains("ENDPOINT");
    Some(if is_endpoint { "http://127.0.0.1" } else { "hunter2" }.to_owned())
}

#[test]
fn a_bucket_needs_explicit_credentials() {
    for missing in ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"] {
        let refused = S3Config::new("s3://ops", |name| look_up(name).filter(|_| name != missing));
        assert!(format!("{:?}", refused.unwrap_err()).contains(missing));
    }
}

#[test]
fn a_bucket_url_is_normalized_or_refused() {
    let bucket = S3Config::new("s3://ops/a/b/", look_up).unwrap();
    assert_eq!(format!("{bucket:?}"), "S3Config(s3://ops/a/b)");
    assert!(Location::folder("data").with_s3(bucket).is_err());
    for url in ["ops", "s3://", "s3://key:secret@ops", "s3://ops/../a", "s3://ops/a?region=b"] {
        assert!(S3Config::new(url, look_up).is_err(), "{url}");
    }
}
