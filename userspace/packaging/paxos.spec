# SPDX-License-Identifier: GPL-2.0

# The binding needs Python 3.11, which is not the default of RHEL 9.
%if 0%{?rhel} == 9
%global python3_pkgversion 3.11
%endif

# RHEL keeps its GCC for a whole release, but updates clang.
%if 0%{?rhel}
%global toolchain clang
%endif

%global about %{expand:
paxos.ko is a Linux kernel module that replicates an ordered log across hosts
with Multi-Paxos. Acknowledged values survive crashes, power failures and
network partitions, and the log stays available while a majority is up.}

Name:           paxos
Version:        0.9.0
Release:        1%{?dist}
Summary:        Replicated log in the Linux kernel
License:        GPL-2.0-only AND GPL-2.0-only WITH Linux-syscall-note AND LGPL-2.1-only
# Created by "make dist".
Source0:        paxos-%{version}.tar.gz
# The module needs a 64-bit kernel.
ExcludeArch:    %{ix86} %{arm}

%if 0%{?rhel}
BuildRequires:  clang >= 22
%else
BuildRequires:  gcc >= 16
%endif
BuildRequires:  make
BuildRequires:  pkgconfig(blkid)
BuildRequires:  pkgconfig(jansson)
BuildRequires:  pkgconfig(libnl-genl-3.0)
BuildRequires:  pkgconfig(libsodium)
BuildRequires:  pkgconfig(libxxhash)
BuildRequires:  pkgconfig(ncursesw)
BuildRequires:  pkgconfig(uuid)
BuildRequires:  python%{python3_pkgversion}-devel
BuildRequires:  systemd-rpm-macros

%description %{about}

%package dkms
Summary:        Replicated log in the Linux kernel (DKMS source)
License:        GPL-2.0-only AND GPL-2.0-only WITH Linux-syscall-note
BuildArch:      noarch
Requires:       dkms >= 3
Requires(preun): dkms
Requires(posttrans): dkms
Recommends:     paxos-tools

%description dkms %{about}

This package contains the source of paxos.ko and of paxos_lock.ko, which
provides cluster-wide locks. DKMS builds both modules for each kernel whose
kernel-devel package is installed.

%package tools
Summary:        Administration tool and systemd units for paxos.ko
Recommends:     paxos-dkms

%description tools %{about}

This package contains the administration tool paxosctl, the manual pages and
guides, and the systemd unit paxos@GROUP, which starts the group configured
in /etc/paxos/GROUP.conf.

%package -n libpaxos
Summary:        Replicated state machines on paxos.ko
License:        LGPL-2.1-only
Suggests:       paxos-dkms
Suggests:       paxos-tools

%description -n libpaxos %{about}

This package contains the shared library libpaxos, which provides exactly-once
submission, linearizable reads, and snapshots that are transferred between
hosts.

%package -n libpaxos-devel
Summary:        Development files for libpaxos and paxos.ko
Requires:       libpaxos%{?_isa} = %{version}-%{release}

%description -n libpaxos-devel %{about}

This package contains the headers, the manual pages, examples in C and Python
and for the kernel, and the specification of the netlink family.

%package -n python%{python3_pkgversion}-paxos
Summary:        Python binding of libpaxos
License:        LGPL-2.1-only
BuildArch:      noarch
# The binding loads the library with ctypes, which the dependency generator cannot see.
Requires:       libpaxos = %{version}-%{release}

%description -n python%{python3_pkgversion}-paxos %{about}

This package contains the Python module, with blocking and asyncio interfaces.

%prep
%autosetup
cp -p userspace/lib/LICENSE LICENSE.libpaxos

%build
%set_build_flags
%make_build -C userspace paxosctl/paxosctl lib

%install
%set_build_flags
%make_install -C userspace prefix=%{_prefix} sbindir=%{_sbindir} libdir=%{_libdir} \
    docdir=%{_docdir}/paxos unitdir=%{_unitdir} udevrulesdir=%{_udevrulesdir} \
    pythondir=%{python3_sitelib}
make dkms-source DESTDIR=%{buildroot}
# RPM extracts dependencies and debug information only from executable files.
chmod 0755 %{buildroot}%{_libdir}/libpaxos*.so.%{version}
# Executable documentation would add dependencies on its interpreters.
find %{buildroot}%{_docdir}/paxos -type f -exec chmod 0644 {} +

%check
# The project's tests need virtual machines, and are not in the tarball.
%{buildroot}%{_sbindir}/paxosctl --version
LD_LIBRARY_PATH=%{buildroot}%{_libdir} PYTHONPATH=%{buildroot}%{python3_sitelib} \
    %{python3} -B -c 'import paxos.aio'

%preun dkms
# An upgrade runs this before the new package's posttrans, so both may have the same version.
# Neither scriptlet touches the loaded modules.
dkms remove paxos/%{version} --all || :

%posttrans dkms
dkms add paxos/%{version} || :
for headers in /lib/modules/*/build/Makefile; do
    [ -e "$headers" ] || continue
    dkms install paxos/%{version} -k "$(basename "${headers%%/build/Makefile}")" || :
done

%post tools
# An upgrade restarts no node. The file triggers of systemd reload the units.
%systemd_post paxos@.service paxos-metrics.timer
if [ -d /run/systemd/system ]; then
    systemctl start paxos-shutdown.service || :
fi

%preun tools
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop 'paxos@*.service' || :
fi
%systemd_preun paxos@.service paxos-metrics.timer paxos-shutdown.service

%files dkms
%license LICENSE
%doc README.md
%{_usrsrc}/paxos-%{version}/

%files tools
%license LICENSE LICENSE.libpaxos
%doc userspace/packaging/debian/changelog
%dir %{_sysconfdir}/paxos
%{_bindir}/paxosctl
%if "%{_sbindir}" != "%{_bindir}"
%{_sbindir}/paxosctl
%endif
%{_unitdir}/paxos*
%{_unitdir}/sysinit.target.wants/paxos-shutdown.service
%{_libexecdir}/paxos/
%dir %{_sysconfdir}/needrestart
%dir %{_sysconfdir}/needrestart/conf.d
%config(noreplace) %{_sysconfdir}/needrestart/conf.d/paxos.conf
%{_udevrulesdir}/61-paxos.rules
%{_datadir}/bash-completion/
%{_datadir}/fish/
%{_datadir}/zsh/
%{_mandir}/man[4578]/paxos*
%{_docdir}/paxos/
%exclude %{_docdir}/paxos/examples

%files -n libpaxos
%license LICENSE.libpaxos
%{_libdir}/libpaxos*.so.0
%{_libdir}/libpaxos*.so.%{version}

%files -n libpaxos-devel
%{_includedir}/libpaxos*.h
%{_includedir}/linux/paxos*.h
%{_libdir}/libpaxos*.so
%{_libdir}/pkgconfig/libpaxos*.pc
%{_datadir}/paxos/
%{_mandir}/man3/*paxos*
%dir %{_docdir}/paxos
%{_docdir}/paxos/examples/

%files -n python%{python3_pkgversion}-paxos
%doc userspace/docs/programming.md userspace/docs/python.md
%{python3_sitelib}/paxos/

%changelog
* Sat Jan 09 2027 paxos.ko maintainers <maintainers@paxos.example> - 0.9.0-1
- retain counts values, keeps slots for absent members, and reports a small journal
- trim refuses slots that an absent member may have claimed
- libpaxos and Redis refuse a raw log that has values
- Outdated conditional appends and reads in mode basic write nothing
- Peers and modules older than 0.8.0 are refused: see older-versions.md

* Fri Jan 08 2027 paxos.ko maintainers <maintainers@paxos.example> - 0.8.0-1
- Several defaults change: read "Upgrade from 0.7.0" in older-versions.md first
- New groups use log format 6, which 0.7.0 cannot read
- Hosts compare their logs, and a retry must be the same value
- Add propose --after, and keep up to 2,048 values in flight on a long path
- Peers and modules older than 0.7.0 are refused
- Building the tools needs GCC 16

* Mon Jan 04 2027 paxos.ko maintainers <maintainers@paxos.example> - 0.7.0-1
- Read older-versions.md first. No format changes
- Under load, hosts and their callers take turns
- Fix the loss of values from journals in files on file systems such as JFS
- Correct the recipes for log consumers and for scheduled jobs
- propose --lines skips empty lines, and works on thin links
- status --check --strict fails whenever the failure tolerance is reduced
- Kernel modules can release their objects in any state

* Sun Jan 03 2027 paxos.ko maintainers <maintainers@paxos.example> - 0.6.0-1
- Read older-versions.md first
- New groups use log format 5, which 0.5.0 cannot read
- Fix the loss of values from journals in files, on a full file system or Btrfs
- propose --lines keeps its order; add learn --sync, --tail and --log
- Fix an oops after a kernel module's failed init; add paxos_cancel()
- Recovery masks the old nodes' units, and create writes gid as a name
- libpaxos verifies a host whose clock is slow

* Sat Jan 02 2027 paxos.ko maintainers <maintainers@paxos.example> - 0.5.0-1
- Read older-versions.md first. The log format does not change
- Correct the systemd drop-in for locks
- A tie-breaker among five or more voters waits for more copies
- Journals in files commit faster, and idle nodes test their disks
- A rebuilt host inherits its settings; add paxosctl retire and learn --since
- libpaxos limits the work that other hosts request

* Thu Dec 31 2026 paxos.ko maintainers <maintainers@paxos.example> - 0.4.0-1
- Read older-versions.md first. The log format does not change
- Add state machines for kernel modules
- Add paxosctl create, join, key rotate, resize, recover, and backup of a log
- Health checks fail for a node without progress or a stopped application
- A tie-breaker keeps the values that only one server has
- libpaxos trims once the log is about 64 MiB larger than the state
- Locks: --reset also applies after a stop timeout; add --stop-timeout

* Sat Dec 26 2026 paxos.ko maintainers <maintainers@paxos.example> - 0.3.0-1
- First RPM packages
