//! Reads a request's cookies, and gives a response's cookies their security attributes.

use cookie::{Cookie, CookieBuilder, SameSite};
use http::{HeaderMap, header};

pub const SESSION_COOKIE: &str = "inquest";
/// Stores the time zone shown next to UTC.
pub const ZONE_COOKIE: &str = "inquest-zone";

/// The first value of this name in any `Cookie` header.
pub fn find_cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let lines = headers.get_all(header::COOKIE).into_iter().filter_map(|line| line.to_str().ok());
    lines.flat_map(Cookie::split_parse).flatten().find(|cookie| cookie.name() == name)?.value_raw()
}

/// The value of a `Set-Cookie` header.
pub fn format_cookie(cookie: CookieBuilder<'_>, uses_https: bool) -> String {
    cookie.http_only(true).same_site(SameSite::Lax).secure(uses_https).build().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;

    #[test]
    fn the_cookies_of_other_programs_hide_no_session() {
        let mut headers = HeaderMap::new();
        for line in ["city=Köln", "flag; note=\"a; inquest=first=; inquest=second", "inquest=third"]
        {
            headers.append(header::COOKIE, HeaderValue::from_bytes(line.as_bytes()).unwrap());
        }
        assert_eq!(find_cookie(&headers, SESSION_COOKIE), Some("first="));
        assert_eq!(find_cookie(&headers, ZONE_COOKIE), None);
    }

    #[test]
    fn a_cookie_is_hidden_from_scripts_and_is_secure_only_on_https() {
        let format = |uses_https| format_cookie(Cookie::build(("a", "b/c")).path("/"), uses_https);
        assert_eq!(format(false), "a=b/c; HttpOnly; SameSite=Lax; Path=/");
        assert_eq!(format(true), "a=b/c; HttpOnly; SameSite=Lax; Secure; Path=/");
    }
}
