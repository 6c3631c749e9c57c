//! Loopback ports for servers that must be told their port before they start.

use std::fmt;
use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};

use crate::error::LabError;

/// A port that no other program is assigned while this value lives.
///
/// A search engine needs many seconds to open its port, and several labs start at once. The kernel
/// assigns no port that still has a connection, but it lets a server that names the port listen
/// there.
#[derive(Debug)]
pub(crate) struct Port {
    number: u16,
    _connection_ends: [TcpStream; 2],
}

impl Port {
    pub(crate) fn reserve() -> Result<Self, LabError> {
        Self::connect().map_err(LabError::Port)
    }

    fn connect() -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let address = listener.local_addr()?;
        let client = TcpStream::connect(address)?;
        let (accepted, _) = listener.accept()?;
        Ok(Self { number: address.port(), _connection_ends: [client, accepted] })
    }
}

impl fmt::Display for Port {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reserved_ports_are_not_assigned_again() {
        // Linux chooses among about 7,000 ports, so without a reservation about 14 would repeat.
        let reserved: Vec<Port> = (0..100).map(|_| Port::reserve().expect("a port")).collect();
        for _ in 0..1_000 {
            let other = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a listener");
            let assigned = other.local_addr().expect("an address").port();
            assert!(reserved.iter().all(|port| port.number != assigned), "{assigned}");
        }
    }
}
