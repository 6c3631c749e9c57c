//! The parts of the address of an instance.

use std::net::IpAddr;

pub fn parse_ip(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

pub fn strip_port(address: &str) -> &str {
    match address.rsplit_once(':') {
        Some((host, port)) if port.parse::<u16>().is_ok() && parse_ip(address).is_none() => host,
        _ => address,
    }
}

/// A host without its domain and port, such as `mail-02`. An IP address loses only its port.
pub fn shorten_instance(instance: &str) -> &str {
    let host = strip_port(instance);
    match host.split_once('.') {
        Some((name, _)) if parse_ip(host).is_none() && !host.contains('/') => name,
        _ => host,
    }
}
